/* SPDX-License-Identifier: MPL-2.0 */
/* roll.c - Handle "roll.list" and "roll.prove" for this chapter's eligible voters on a count
 * date. */
#include "proto/members/roll.h"
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/days/ledger.h"
#include "daemon/days/rolls.h"
#include "daemon/io/store.h"
#include "daemon/own/history.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Open this chapter's roll for the request's date.  If id is given, build that member's
 * proof. */
static enum status open_roll(struct request *request, const uint8_t *id, struct roll_line *out)
{
    struct node *node = request->node;
    struct ledger_entry entry;
    struct ledger_day held;
    enum ledger_slot slot;
    size_t index;
    enum status status = day_of_request(request, DAY_OPENED, &held);

    memset(out, 0, sizeof *out);
    if (status != OK)
        return status;
    if (held.day.result.terms.purpose != FOR_ELECTION)
        return request_refuse(
            request, REFUSAL("no-roll"), NOT_FOUND, "chapterctl days list",
            "that count date has no voter roll because HQ did not declare it for an election");
    if (ledger_has_group(&held, node->self->code))
        return request_refuse(
            request, REFUSAL("no-roll"), NOT_FOUND,
            "ask the member's own chapter for the proof",
            "%s was counted as an interest group on that date, so it has no voter "
            "roll. Its members vote through their chapters.",
            node->self->code);
    index = ledger_index_of(&held.day, node->self->code);
    if (index == held.day.result.count ||
        ledger_get_counting(node, &held.day, index, &entry, &slot) != OK ||
        !entry.record.tally.has_roll)
        return request_refuse(request, REFUSAL("no-roll"), NOT_FOUND,
                              "chapterctl days show DATE",
                              "this chapter has no valid voter roll for that date. Either it "
                              "did not sign one, or HQ closed the count without it.");
    status = rolls_prove(node, &entry.record.tally, id, out);
    if (status == MISMATCH)
        return request_refuse(request, REFUSAL("no-roll"), NOT_FOUND,
                              "restore a backup made after that date to get the roll. Proofs "
                              "that were already handed out remain valid.",
                              "this node does not have the voter roll. A roll is kept for %d "
                              "days, and only in the node directory that made the count.",
                              ROLL_KEPT_DAYS);
    if (status == NOT_FOUND)
        return request_refuse(
            request, REFUSAL("not-on-roll"), NOT_FOUND, "chapterctl roll export DATE",
            "that id is not on the voter roll. The person was not an active member of this "
            "chapter when the count date began, had no right to vote, or has been erased. A "
            "member who joined through HQ is on HQ's roll.");
    return status == OK ? OK : request_store_error(request, status);
}

enum status control_roll_prove(struct request *request, struct mp_writer *writer)
{
    char text[ROLL_LINE_SIZE];
    struct roll_line line;
    const enum status status = open_roll(request, ARGUMENT(request, id)->id, &line);

    if (status != OK)
        return status;
    roll_line_format(&line, text);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", line.code);
    value_write_key_date(writer, "date", line.date);
    mp_write_key_text(writer, "line", text);
    mp_write_key_uint(writer, "number", line.number);
    mp_map_end(writer, map);
    return OK;
}

static void write_field(struct mp_writer *writer, const struct slice values[TIERS_ALL],
                        const char *name)
{
    const struct slice raw = history_field(values, slice_of_text(name));

    value_write_key(writer, name, raw);
}

/* Write a voter with their current name and e-mail address.  A voter who has since been removed
 * appears as a number only. */
static enum status write_place(struct node *node, const struct roll_place *place, size_t number,
                               struct mp_writer *writer)
{
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    struct store_row row;
    enum status status = store_get_row(&node->turn->txn,
                                       feeds_own(node)->stored.tier[TIER_FEDERATION].generation,
                                       place->id, &row);

    const size_t map = mp_map_begin(writer);
    if (status == OK && place->kind != KIND_NONE &&
        !value_is_removal(row.value[TIER_FEDERATION])) {
        FOR_TIERS (tier, row.tiers)
            values[tier] = row.value[tier];
        status = store_get_private(&node->turn->txn, place->id, &values[TIER_CHAPTER]);
        write_field(writer, values, "email");
        value_write_key_uuid(writer, "id", place->id);
        mp_write_key_text(writer, "kind", member_kind_name(roll_place_kind(place)));
        write_field(writer, values, "name");
    }
    mp_write_key_uint(writer, "number", number);
    mp_map_end(writer, map);
    return status == NOT_FOUND ? OK : status;
}

enum status control_roll_list(struct request *request, struct mp_writer *writer)
{
    const struct argument *cursor = ARGUMENT(request, cursor);
    struct roll_block block = { .count = 0 };
    struct roll_line line;
    char text[24] = "0";
    size_t listed = 0;
    size_t index;
    enum status status =
        cursor->given ? day_await_ledger(request) : open_roll(request, NULL, &line);

    if (status != OK)
        return status;
    if (cursor->given &&
        (!slice_copy_text(cursor->text, text, 9) || text[strspn(text, "0123456789")] != '\0'))
        return request_error(request, USAGE, "start again without a cursor",
                             "the cursor is not valid for this command");
    index = strtoul(text, NULL, 10);
    status =
        rolls_get_block(request->node, (int32_t)ARGUMENT(request, date)->number, index, &block);
    const size_t map = mp_map_begin(writer);
    if (block.count == ROLL_BLOCK) {
        (void)snprintf(text, sizeof text, "%zu", index + 1);
        mp_write_key_text(writer, "cursor", text);
    }
    mp_write_text(writer, "members");
    for (size_t i = 0; i < block.count; i++)
        listed += !roll_place_lacks_vote(&block.places[i]);
    mp_write_array(writer, listed);
    for (size_t i = 0; i < block.count && status == OK; i++)
        if (!roll_place_lacks_vote(&block.places[i]))
            status = write_place(request->node, &block.places[i], index * ROLL_BLOCK + i + 1,
                                 writer);
    mp_map_end(writer, map);
    return status == OK || status == NOT_FOUND ? OK : request_store_error(request, status);
}
