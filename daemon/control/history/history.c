/* SPDX-License-Identifier: MPL-2.0 */
/* history.c - Handle "members.history": report everything that this node holds about a person.
 *
 * Each page continues the lists of the previous one.  The last page also describes the person's
 * record, because its state is known only once the history has been read. */
#include "daemon/own/history.h"
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/history/held.h"
#include "daemon/control/history/tombstone.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/record.h"
#include "daemon/control/values.h"
#include "daemon/gate/trail.h"
#include "daemon/io/clock.h"
#include "daemon/records/erased.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/mp_fields.h"
#include "proto/base/text_key.h"

#include <sodium.h>
#include <stdio.h>

/* The sections that learn names and addresses come before those that match by them. */
static held_section *const sections[] = { held_changes,     held_copies, held_transfers,
                                          held_memberships, held_named,  held_reviews,
                                          held_rolls,       held_notes };
#define SECTION_COUNT COUNT_OF(sections)

struct answer {
    struct held held;
    struct change row;             /* valid if held.feed is set */
    const struct node_feed *owner; /* the person's chapter; NULL if unknown */
    enum erased_how erased;
    bool departed;
    bool merged; /* the departure leads to another record of the same chapter */
    struct tombstone_facts removal;
};

static void answer_done(struct answer *answer)
{
    for (int list = 0; list < HELD_LIST_COUNT; list++)
        listing_done(&answer->held.lists[list]);
}

/* --- the record --------------------------------------------------------------------------- */

/* Find the member's row, or else a tombstone. */
static enum status find_row(struct answer *answer)
{
    struct held *held = &answer->held;
    struct store_row row;
    const enum status status =
        members_look_up(held->node, held->txn, held->id, true, &held->feed, &row);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    answer->owner = held->feed;
    held->is_member = !value_is_removal(row.value[TIER_FEDERATION]);
    members_row_as_change(&row, &answer->row);
    return OK;
}

/* The records of an erasure and of a departure outlast the tombstone. */
static enum status find_ending(struct answer *answer)
{
    const struct held *held = &answer->held;
    struct node *node = held->node;
    enum status status =
        erased_find(node, ERASED_ID, slice_of(held->id, ID_SIZE), &answer->erased);

    if (answer->erased != ERASED_NOT)
        answer->owner = feeds_own(node);
    for (uint32_t i = 0; i < node->feeds->replica.feed_count && answer->erased == ERASED_NOT &&
                         (status == OK || status == NOT_FOUND);
         i++) {
        struct trail_stop stop = trail_here(node, held->id);
        struct slice value;

        memcpy(stop.chapter, node->feeds->list[i]->replica.feed.origin, CODE_SIZE);
        if ((status = erased_record(node, i, held->id, &value)) == OK)
            answer->erased = ERASED_HERE;
        else if (status == NOT_FOUND &&
                 (status = trail_follow(node, RECORD_DEPARTURE, &stop, &stop)) == OK)
            answer->departed = true;
        if (status == OK) {
            answer->owner = node->feeds->list[i];
            answer->merged = strcmp(stop.chapter, answer->owner->replica.feed.origin) == 0;
        }
    }
    return status == NOT_FOUND ? OK : status;
}

static enum status load_record(struct answer *answer)
{
    struct held *held = &answer->held;
    struct tombstone_finder finder = { .node = held->node, .txn = held->txn };
    struct record_view view;
    enum status status = find_row(answer);

    if (status != OK)
        return status;
    if (!held->is_member) {
        status = find_ending(answer);
        return status == OK && held->feed != NULL
                   ? tombstone_find(&finder, held->feed, &answer->row, &answer->removal)
                   : status;
    }
    status = record_view_init(&view, held->node, held->feed, held->txn, &answer->row, true);
    held->current[TIER_FEDERATION] = answer->row.value[TIER_FEDERATION];
    held->current[TIER_HQ] = value_is_removal(view.hq) ? SLICE_NONE : view.hq;
    held->current[TIER_CHAPTER] = view.chapter;
    return status;
}

/* --- the cursor --------------------------------------------------------------------------- */

/* The hash has a key per process, as the traits do, so a restart changes it too. */
static uint64_t check_of(const struct answer *answer)
{
    uint8_t state[VERSION_HASH_SIZE + ID_SIZE + 1];

    history_hash(answer->held.current, state);
    memcpy(state + VERSION_HASH_SIZE, answer->held.id, ID_SIZE);
    state[sizeof state - 1] = (uint8_t)answer->erased;
    return text_key_of(slice_of(state, sizeof state)).low;
}

static enum status read_cursor(struct request *request, struct answer *answer)
{
    const struct argument *cursor = ARGUMENT(request, cursor);
    struct held_progress *progress = &answer->held.progress;
    size_t size = 0;

    if (!cursor->given) {
        progress->check = check_of(answer);
        /* An erased member's history is being deleted, and must not be shown meanwhile. */
        progress->section = answer->erased == ERASED_NOT ? 0 : SECTION_COUNT;
        return held_note_traits(&answer->held, answer->held.current);
    }
    if (cursor->text.size != 2 * sizeof *progress ||
        sodium_hex2bin((uint8_t *)progress, sizeof *progress, (const char *)cursor->text.data,
                       cursor->text.size, NULL, &size, NULL) != 0 ||
        progress->section >= SECTION_COUNT)
        return form_wrong(request, "cursor", "is not valid for this command");
    if (progress->check != check_of(answer) || answer->erased != ERASED_NOT)
        return request_error(request, REFUSED, "run the command again",
                             "the member was changed, or the daemon was restarted, while the "
                             "report was being made");
    return OK;
}

/* --- the reply ---------------------------------------------------------------------------- */

static void write_fields(struct mp_writer *writer, const struct held *held)
{
    CLEANUP(listing_done) struct listing fields = { 0 };

    listing_init(&fields);
    for (int tier = 0; tier < TIERS_ALL; tier++) {
        struct mp_fields field =
            mp_fields_of(held->current[tier], RECORD_FIELDS_MAX, RECORD_SIZE_MAX);

        while (mp_fields_next(&field)) {
            const struct slice name = layers_base_name(field.name);
            /* A value that the other layer covers is personal data too. */
            const bool is_covered = name.size != field.name.size;
            char label[FIELD_NAME_MAX + sizeof " (not shown)"];
            struct mp_writer *item;

            if (slice_is_text(name, "updated") || layers_is_hidden(name) ||
                (is_covered && (field.raw.size == 1 ||
                                slice_equal(field.raw, history_field(held->current, name)))))
                continue;
            (void)snprintf(label, sizeof label, "%.*s%s", (int)name.size,
                           (const char *)name.data, is_covered ? " (not shown)" : "");
            item = listing_add(&fields);
            const size_t map = mp_map_begin(item);
            mp_write_key_text(item, "field", label);
            mp_write_key_text(item, "tier", tier_name((enum tier)tier));
            value_write_key(item, "value", field.raw);
            mp_map_end(item, map);
        }
    }
    listing_write(writer, "fields", &fields);
}

static bool is_own(const struct answer *answer)
{
    return answer->owner != NULL ? answer->owner->replica.own
                                 : answer->held.progress.newer != 0;
}

static const char *state_of(const struct answer *answer)
{
    const struct held *held = &answer->held;

    if (held->is_member)
        return "member";
    if (answer->erased != ERASED_NOT)
        return answer->erased == ERASED_PRESUMED ? "presumed_erased" : "erased";
    if (answer->merged)
        return "merged";
    if (answer->departed || held->progress.transferred != 0)
        return "transferred";
    return held->feed != NULL || held->progress.newer != 0 ? "removed" : "none";
}

static struct slice name_of(const struct node *node, const char *code)
{
    const struct roster_node *place = roster_find(node, code);

    return slice_of_text(place != NULL ? place->entry.name : "");
}

static void write_record(struct mp_writer *writer, const struct answer *answer)
{
    const struct held *held = &answer->held;
    const struct node *node = held->node;
    const char *chapter = is_own(answer)          ? node->self->code
                          : answer->owner != NULL ? answer->owner->replica.feed.origin
                                                  : "";
    const uint64_t removed_s =
        answer->removal.time_s != 0 ? answer->removal.time_s : held->progress.removed_s;
    uint64_t updated_s = 0;

    (void)mp_map_get_uint(held->current[TIER_FEDERATION], "updated", &updated_s);
    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "chapter", slice_of_text(chapter));
    value_write_key_text(writer, "chapter_name", name_of(node, chapter));
    mp_write_key_text(writer, "federation_name", node->self->genesis.name);
    write_fields(writer, held);
    mp_write_key_uint(writer, "history_days", history_days(node));
    value_write_key_uuid(writer, "id", held->id);
    mp_write_key_text(writer, "node", node->self->code);
    value_write_key_text(writer, "node_name", name_of(node, node->self->code));
    mp_write_key_bool(writer, "own", is_own(answer));
    mp_write_key_bool(writer, "received", answer->removal.received);
    value_write_key_time(writer, "removed", held->is_member ? 0 : removed_s);
    mp_write_key_text(writer, "state", state_of(answer));
    value_write_key_time(writer, "time", clock_wall_s());
    value_write_key_time(writer, "updated", updated_s);
    mp_map_end(writer, map);
}

static void write_page(struct mp_writer *writer, const struct answer *answer, bool more)
{
    const struct held *held = &answer->held;
    char cursor[2 * sizeof held->progress + 1];

    hex_format(&held->progress, sizeof held->progress, cursor);
    const size_t map = mp_map_begin(writer);
    listing_write(writer, "changes", &held->lists[HELD_CHANGES]);
    listing_write(writer, "copies", &held->lists[HELD_COPIES]);
    if (more)
        mp_write_key_text(writer, "cursor", cursor);
    listing_write(writer, "memberships", &held->lists[HELD_MEMBERSHIPS]);
    listing_write(writer, "offices", &held->lists[HELD_OFFICES]);
    listing_write(writer, "other", &held->lists[HELD_OTHER]);
    if (!more) {
        mp_write_text(writer, "record");
        write_record(writer, answer);
    }
    listing_write(writer, "reviews", &held->lists[HELD_REVIEWS]);
    listing_write(writer, "rolls", &held->lists[HELD_ROLLS]);
    listing_write(writer, "transfers", &held->lists[HELD_TRANSFERS]);
    mp_map_end(writer, map);
}

/* Returns AGAIN if the page is full before the last section has ended. */
static enum status run_sections(struct held *held)
{
    struct held_progress *progress = &held->progress;

    for (; progress->section < SECTION_COUNT; progress->section++) {
        const enum status status = sections[progress->section](held);

        if (status != OK)
            return status;
        progress->position = 0;
    }
    return OK;
}

enum status control_members_history(struct request *request, struct mp_writer *writer)
{
    CLEANUP(answer_done)
    struct answer answer = { .held = { .node = request->node,
                                       .id = ARGUMENT(request, id)->id } };
    struct held *held = &answer.held;
    char id[UUID_TEXT_SIZE];
    enum status status;

    if ((status = request_read(request, &held->txn)) != OK)
        return status;
    if ((status = load_record(&answer)) == AGAIN)
        return request_continue_later(request);
    if (status != OK)
        return request_store_error(request, status);
    if ((status = read_cursor(request, &answer)) != OK)
        return status;
    for (int list = 0; list < HELD_LIST_COUNT; list++)
        listing_init(&held->lists[list]);
    if ((status = run_sections(held)) != OK && status != AGAIN)
        return request_store_error(request, status);
    if (status == AGAIN || answer.owner != NULL || held->progress.found != 0) {
        write_page(writer, &answer, status == AGAIN);
        return OK;
    }
    uuid_format(held->id, id);
    return request_error(request, NOT_FOUND,
                         "chapterctl members list --search TEXT   (also try --removed)",
                         "this node holds nothing about a person with the id %s. The id may be "
                         "mistyped, or the person's data may have expired after a removal.",
                         id);
}
