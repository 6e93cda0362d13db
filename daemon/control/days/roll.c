/* SPDX-License-Identifier: MPL-2.0 */
/* roll.c - Handle "roll.list" and "roll.prove" for the voters of this chapter or of the
 * federation.  "roll.list" also names the people in doubt. */
#include "proto/members/roll.h"
#include "daemon/control/commands.h"
#include "daemon/control/days/damaged_rolls.h"
#include "daemon/control/days/day.h"
#include "daemon/control/days/day_classes.h"
#include "daemon/control/days/doubts.h"
#include "daemon/control/listing.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/days/ledger.h"
#include "daemon/days/rolls.h"
#include "daemon/io/store.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/calendar.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/death.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Get the request's date, and the tally that names this chapter's roll. */
static enum status open_roll(struct request *request, struct ledger_day *held,
                             struct ledger_entry *entry)
{
    struct node *node = request->node;
    enum ledger_slot slot;
    size_t index;
    const enum status status = day_of_request(request, DAY_OPENED, held);

    if (status != OK)
        return status;
    if (held->day.result.terms.purpose != FOR_ELECTION)
        return request_refuse(
            request, REFUSAL("no-roll"), NOT_FOUND, "chapterctl days list",
            "that count date has no voter roll because HQ did not declare it for an election");
    if (ledger_has_group(held, node->self->code))
        return request_refuse(
            request, REFUSAL("no-roll"), NOT_FOUND,
            "ask the member's own chapter for the proof",
            "%s was counted as an interest group on that date, so it has no voter "
            "roll. Its members vote through their chapters.",
            node->self->code);
    index = ledger_index_of(&held->day, node->self->code);
    if (index == held->day.result.count ||
        ledger_get_counting(node, &held->day, index, entry, &slot) != OK ||
        !entry->record.tally.has_roll)
        return request_refuse(request, REFUSAL("no-roll"), NOT_FOUND,
                              "chapterctl days show DATE",
                              "this chapter has no valid voter roll for that date. Either it "
                              "did not sign one, or HQ closed the count without it.");
    return OK;
}

/* Explain why the roll could not be read. */
static enum status refuse_roll(struct request *request, int32_t date, enum status status)
{
    if (status == STORE_DAMAGED)
        return damaged_rolls_refuse(request, date);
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
    return request_store_error(request, status);
}

/* Refuse a proof for a dead member, because anyone could vote with it. */
static enum status check_alive(struct request *request)
{
    struct node *node = request->node;
    struct change row;
    const enum status status = typed_records_read(node, node->feeds->own, RECORD_MEMBER,
                                                  ARGUMENT(request, id)->id, &row);

    if (status != OK)
        return status == NOT_FOUND ? OK : request_store_error(request, status);
    if (!death_is_in(
            (struct slice[TIERS_ALL]){ row.value[TIER_FEDERATION], row.value[TIER_HQ] }))
        return OK;
    return request_refuse(request, REFUSAL("not-on-roll"), NOT_FOUND,
                          "if that is a mistake: chapterctl members edit ID deceased=no",
                          "that member has died, and gets no proof");
}

enum status control_roll_prove(struct request *request, struct mp_writer *writer)
{
    char text[ROLL_LINE_SIZE];
    struct ledger_entry entry;
    struct ledger_day held;
    struct roll_line line;
    enum status status = open_roll(request, &held, &entry);

    if (status != OK || (status = check_alive(request)) != OK)
        return status;
    if ((status = rolls_prove(request->node, &entry.record, &held.day.result.terms,
                              ARGUMENT(request, id)->id, &line)) != OK)
        return refuse_roll(request, held.day.result.terms.date, status);
    roll_line_format(&line, text);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "chapter", line.code);
    value_write_key_date(writer, "date", line.date);
    mp_write_key_text(writer, "line", text);
    mp_write_key_uint(writer, "number", line.number);
    mp_map_end(writer, map);
    return OK;
}

/* Write a voter with their current name and e-mail address.  A chapter's voter who has since
 * been removed, or has died, appears without them.  `home` is NULL on a chapter's own roll. */
static enum status write_voter(struct node *node, const struct voter *voter, const char *home,
                               struct mp_writer *writer)
{
    const bool all = home != NULL;
    struct change row = { .tiers = 0 };
    enum status status = typed_records_read(node, voter->feed, RECORD_MEMBER, voter->id, &row);
    struct slice values[TIERS_ALL] = { row.value[TIER_FEDERATION], row.value[TIER_HQ] };
    const bool has_died = status == OK && death_is_in(values);
    const bool present = status == OK && !has_died;

    if (present && voter->feed == node->feeds->own)
        status = store_get_private(&node->turn->txn, voter->id, &values[TIER_CHAPTER]);
    const size_t map = mp_map_begin(writer);
    if (all)
        mp_write_key_text(writer, "chapter",
                          node->feeds->list[voter->counted_in]->stored.origin);
    if (has_died)
        mp_write_key_bool(writer, "deceased", true);
    if (present)
        value_write_key_text(writer, "email", history_text(values, "email"));
    if (all)
        mp_write_key_text(writer, "home", home);
    if (present || all)
        value_write_key_uuid(writer, "id", voter->id);
    if (present || all || has_died)
        mp_write_key_text(writer, "kind", member_kind_name(voter->kind));
    if (present)
        value_write_key_text(writer, "name", history_text(values, "name"));
    mp_write_key_uint(writer, "number", voter->number);
    mp_map_end(writer, map);
    return status == NOT_FOUND ? OK : status;
}

bool day_has_voter_list(const struct node *node, const struct ledger_day *held)
{
    return node->self->is_hq && held->opened &&
           held->day.result.terms.purpose == FOR_ELECTION &&
           held->day.result.terms.date > node->calendar->newest - ROLL_KEPT_DAYS;
}

void day_write_voter_list(struct mp_writer *writer, const struct day *day,
                          const struct voters *voters)
{
    mp_write_text(writer, "voter_list");
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "chapters");
    mp_write_array(writer, day->result.count);
    for (size_t i = 0; i < day->result.count; i++) {
        const size_t row = mp_map_begin(writer);
        mp_write_key_text(writer, "chapter", day->tallies[i].code);
        mp_write_key_uint(writer, "deceased", voters->chapters[i].deceased);
        mp_write_key_uint(writer, "erased", voters->chapters[i].erased);
        mp_write_key_uint(writer, "found", voters->chapters[i].found);
        mp_write_key_uint(writer, "repeated", voters->chapters[i].repeated);
        mp_write_key_uint(writer, "signed", voters->chapters[i].signed_count);
        mp_write_key_uint(writer, "uncertain", voters->chapters[i].uncertain);
        day_classes_write_kinds(writer, "voters_by_home", voters->chapters[i].by_home);
        mp_write_key_bool(writer, "withholds", voters->chapters[i].withholds);
        mp_map_end(writer, row);
    }
    mp_write_key_bool(writer, "closed", day->closed);
    mp_write_key_uint(writer, "listed", voters->listed);
    day_classes_write_kinds(writer, "voters", voters->total);
    mp_map_end(writer, map);
}

/* Narrow the range to the voter for whom the request's member stands, or to nobody. */
static enum status select_voter(struct request *request, size_t *index, size_t *end)
{
    struct node *node = request->node;
    const uint32_t feed = feeds_find(node, ARGUMENT(request, chapter)->code);
    const enum status status = feed == NO_PEER ? NOT_FOUND
                                               : voters_find(node, node->voters, feed,
                                                             ARGUMENT(request, id)->id, index);

    *end = status == OK ? *index + 1 : 0;
    return status == NOT_FOUND ? OK : status;
}

/* The next functions list the page at `*index`, and advance it.  It is 0 after the last. */

static enum status list_all(struct request *request, struct ledger_day *held, size_t *index,
                            struct listing *rows)
{
    struct node *node = request->node;
    struct voters *voters = node->voters;
    enum status status = day_of_request(request, DAY_OPENED, held);

    if (status != OK)
        return status;
    if (!day_has_voter_list(node, held))
        return request_refuse(
            request, REFUSAL("no-roll"), NOT_FOUND,
            node->self->is_hq ? "chapterctl days list" : "leave out --all, or ask HQ",
            "only HQ lists all voters, and only for an election of the last %d days",
            ROLL_KEPT_DAYS);
    if (*index == 0 || voters->date != held->day.result.terms.date) {
        voters_done(voters);
        if ((status = damaged_rolls_check_lists(request, &held->day)) != OK)
            return status;
        status = voters_list(node, &held->day, voters);
    }
    size_t end = voters->count;

    if (status == OK && ARGUMENT(request, id)->given)
        status = select_voter(request, index, &end);
    for (; status == OK && *index < end && rows->items.size < CONTROL_PAGE_SIZE; ++*index)
        if (voters->list[*index].number != 0)
            status = write_voter(node, &voters->list[*index],
                                 held->day.tallies[voters->list[*index].home].code,
                                 listing_add(rows));
    if (*index >= end)
        *index = 0;
    return status == OK ? OK : day_lacks(request, status, "a chapter");
}

/* The first page checks the whole roll.  The others rely on that and on their block's checksum,
 * so that a listing takes linear time. */
static enum status list_own(struct request *request, struct ledger_day *held, size_t *index,
                            struct listing *rows)
{
    struct node *node = request->node;
    struct roll_block block = { .count = 0 };
    struct ledger_entry entry;
    enum status status = open_roll(request, held, &entry);

    if (status != OK)
        return status;
    const struct day_terms *terms = &held->day.result.terms;
    const uint64_t places = kinds_sum(entry.record.tally.active);

    status = *index == 0 ? rolls_check(node, &entry.record, terms)
                         : rolls_has(node, &entry.record, terms);
    if (status == OK && *index * ROLL_BLOCK < places)
        status = rolls_get_block(node, terms->date, *index, &block);
    if (status != OK)
        return refuse_roll(request, terms->date, status == NOT_FOUND ? MISMATCH : status);
    for (size_t i = 0; i < block.count && status == OK; i++) {
        const struct roll_place *place = &block.places[i];
        struct voter voter = { .feed = place->kind == KIND_NONE ? NO_PEER : node->feeds->own,
                               .number = (uint32_t)(*index * ROLL_BLOCK + i + 1),
                               .kind = roll_place_kind(place) };

        memcpy(voter.id, place->id, ID_SIZE);
        if (!roll_place_lacks_vote(place))
            status = write_voter(node, &voter, NULL, listing_add(rows));
    }
    *index = (*index + 1) * ROLL_BLOCK < places ? *index + 1 : 0;
    return status == OK ? OK : request_store_error(request, status);
}

struct naming {
    struct request *request;
    const struct day *day;
    struct listing *rows;
    size_t first, count; /* where the page begins, and how many people have been visited */
};

/* Return AGAIN when the page is full. */
static enum status name_doubted(void *context, const struct doubted *doubted)
{
    struct naming *naming = context;
    struct node *node = naming->request->node;
    const struct argument *only = ARGUMENT(naming->request, chapter);
    const char *code = naming->day->tallies[doubted->row].code;
    uint32_t feed = feeds_find(node, doubted->counted_in);
    struct change row = { .tiers = 0 };

    if (feed == NO_PEER || (only->given && strcmp(only->code, code) != 0))
        return OK;
    if (naming->rows->items.size >= CONTROL_PAGE_SIZE)
        return AGAIN;
    if (naming->count++ < naming->first)
        return OK;
    const bool present =
        counted_lists_follow(node, doubted->entry, &feed, &row) == ENTRY_IS_PRESENT;
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    enum status status = OK;

    if (present)
        memcpy(values, row.value, TIERS_PUBLISHED * sizeof *values);
    if (present && feed == node->feeds->own)
        status = store_get_private(&node->turn->txn, row.id, &values[TIER_CHAPTER]);
    struct mp_writer *writer = listing_add(naming->rows);
    const size_t map = mp_map_begin(writer);
    value_write_key_string(writer, "also_in", doubted->also_in);
    mp_write_key_text(writer, "chapter", code);
    mp_write_key_text(writer, "doubt", doubt_name(doubted->doubt));
    value_write_key_text(writer, "email", history_text(values, "email"));
    value_write_key_uuid(writer, "id", present ? row.id : doubted->entry->id);
    value_write_key_text(writer, "name", history_text(values, "name"));
    value_write_key_text(writer, "status", history_text(values, "status"));
    mp_map_end(writer, map);
    return status == NOT_FOUND ? OK : status;
}

static enum status list_doubted(struct request *request, struct ledger_day *held, size_t *index,
                                struct listing *rows)
{
    struct naming naming = {
        .request = request, .day = &held->day, .rows = rows, .first = *index
    };
    enum status status = day_of_request(request, DAY_OPENED, held);

    if (status != OK)
        return status;
    if (!request->node->self->is_hq)
        return request_error(request, REFUSED, "run this command at HQ",
                             "only HQ can name the people in doubt");
    if ((status = damaged_rolls_check_lists(request, &held->day)) != OK)
        return status;
    status = doubts_walk(request->node, &held->day, name_doubted, &naming);
    *index = status == AGAIN ? naming.count : 0;
    return status == OK || status == AGAIN ? OK : request_store_error(request, status);
}

enum status control_roll_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing rows = { 0 };
    const bool doubts = ARGUMENT(request, doubts)->flag;
    const bool all = ARGUMENT(request, all)->flag && !doubts;
    struct ledger_day held;
    char text[24];
    enum status status;

    if (!slice_copy_text(ARGUMENT(request, cursor)->text, text, 9) ||
        text[strspn(text, "0123456789")] != '\0')
        return request_error(request, USAGE, "start again without a cursor",
                             "the cursor is not valid for this command");
    if (ARGUMENT(request, id)->given && !(all && ARGUMENT(request, chapter)->given))
        return request_error(request, USAGE, "give all and the member's chapter with the id",
                             "only the list of all voters can be searched for a member");
    if (ARGUMENT(request, chapter)->given && !doubts && !ARGUMENT(request, id)->given)
        return request_error(request, USAGE, "leave out the chapter",
                             "only the people in doubt can be listed for one chapter");
    size_t index = strtoul(text, NULL, 10);

    listing_init(&rows);
    if (doubts)
        status = list_doubted(request, &held, &index, &rows);
    else if (all)
        status = list_all(request, &held, &index, &rows);
    else
        status = list_own(request, &held, &index, &rows);
    if (status != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    (void)snprintf(text, sizeof text, "%zu", index);
    if (index != 0)
        mp_write_key_text(writer, "cursor", text);
    listing_write(writer, "members", &rows);
    if (all && index == 0) {
        day_write_voter_list(writer, &held.day, request->node->voters);
        voters_done(request->node->voters);
    }
    mp_map_end(writer, map);
    return OK;
}
