/* SPDX-License-Identifier: MPL-2.0 */
/* deceased.c - Index the deaths in the feeds, and those in the notes on removed members. */
#include "daemon/days/deceased.h"
#include "daemon/days/counted_lists.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/trail.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/calendar.h"
#include "daemon/records/member_scan.h"
#include "daemon/records/removed_dead.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/application.h"
#include "proto/members/death.h"

#include <sodium.h>

void deceased_done(struct deceased *deceased)
{
    id_table_done(&deceased->persons);
    id_table_done(&deceased->removed);
}

static enum status add_person(struct deceased *deceased, const uint8_t person[ID_SIZE],
                              uint32_t feed)
{
    uint8_t value[ID_SIZE] = { 0 };

    memcpy(value, &feed, sizeof feed);
    return sodium_is_zero(person, ID_SIZE) ? OK
                                           : id_table_add(&deceased->persons, person, value);
}

bool deceased_has_person(const struct deceased *deceased, const uint8_t person[ID_SIZE],
                         uint32_t except)
{
    for (const struct id_entry *entry = NULL;
         (entry = id_table_next(&deceased->persons, person, entry)) != NULL;)
        if (memcmp(entry->id, &except, sizeof except) != 0)
            return true;
    return false;
}

bool deceased_has_removed(const struct deceased *deceased, const uint8_t id[ID_SIZE])
{
    return id_table_next(&deceased->removed, id, NULL) != NULL;
}

/* --- present members ---------------------------------------------------------------------- */

/* The chapter of a linked member may not have heard of a correction yet. */
static bool is_alive_at_hq(struct node *node, const struct change *row)
{
    struct slice values[TIERS_ALL];
    uint8_t id[ID_SIZE];

    return uuid_parse(mp_map_text(row->value[TIER_HQ], HQ_ID_FIELD), id) &&
           typed_records_get_member(node, id, values) && !death_is_in(values);
}

enum status deceased_gather_feed(struct node *node, uint32_t feed, uint64_t before_s,
                                 struct deceased *out)
{
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, feed);
    uint8_t person[ID_SIZE];

    while (member_scan_next(&scan)) {
        const struct slice values[TIERS_ALL] = { scan.row.value[0], scan.row.value[1] };
        bool has_moved = false;

        if (!death_is_in(values) || is_alive_at_hq(node, &scan.row) ||
            death_mark_of(mp_map_text(values[TIER_HQ], DEATH_MARK_FIELD)).time_s >= before_s ||
            !member_index_key(BY_HASH, values, person))
            continue;
        const struct trail_stop here =
            trail_at(node->feeds->list[feed]->stored.origin, scan.row.id);

        if (counted_as(node, feed) == COUNTED_AS_REVOKED)
            scan.status = trail_has_moved(node, &here, &has_moved);
        if (scan.status == OK && !has_moved)
            scan.status = add_person(out, person, feed);
    }
    return member_scan_result(&scan);
}

/* A revoked chapter has no say, unless its members are on their way to another. */
static bool has_say(const struct node *node, uint32_t feed)
{
    return counted_as(node, feed) != COUNTED_AS_REVOKED ||
           counted_receiver(node, feed) != NO_PEER;
}

/* --- removed members ---------------------------------------------------------------------- */

static enum entry_fate fate_of(struct node *node, const struct removed_dead *note)
{
    struct counted_entry entry = { .kind = KIND_NONE };
    uint32_t feed = feeds_find(node, note->chapter);
    struct change record;

    memcpy(entry.id, note->id, ID_SIZE);
    return feed == NO_PEER ? ENTRY_IS_ERASED
                           : counted_lists_follow(node, &entry, &feed, &record);
}

/* After a restore, a transfer or a merge, the later record decides. */
static enum status add_removed(struct node *node, const struct removed_dead *note,
                               struct deceased *out)
{
    const uint32_t feed = feeds_find(node, note->chapter);
    struct trail_stop stop = trail_at(note->chapter, note->id);
    struct trail_stop later;

    if (fate_of(node, note) != ENTRY_IS_REMOVED ||
        trail_follow(node, RECORD_DEPARTURE, &stop, &later) == OK)
        return OK;
    enum status status = has_say(node, feed) ? add_person(out, note->person, feed) : OK;

    for (int stops = 0; stops < TRAIL_STOPS_MAX && status == OK; stops++) {
        status = id_table_add(&out->removed, stop.member, stop.member);
        if (!trail_go_back(node, &stop))
            break;
    }
    return status;
}

enum status deceased_gather(struct node *node, int32_t date, struct deceased *out)
{
    char name[META_NAME_SIZE] = "";
    struct removed_dead note;
    enum status status = OK;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count && status == OK; feed++)
        if (has_say(node, feed))
            status = deceased_gather_feed(node, feed, UINT64_MAX, out);
    while (status == OK &&
           (status = removed_dead_next(&node->turn->txn, date, name, &note)) == OK)
        status = add_removed(node, &note, out);
    return status == NOT_FOUND ? OK : status;
}

static enum status forget_erased_on(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE] = "";
    struct removed_dead note;
    enum status status = OK;

    while (status == OK) {
        status = removed_dead_next(&node->turn->txn, date, name, &note);
        if (status == INVALID || (status == OK && fate_of(node, &note) == ENTRY_IS_ERASED))
            status = turn_write(node) == NULL ? node->turn->error
                                              : store_delete_meta(&node->turn->txn, name);
    }
    return status == NOT_FOUND ? OK : status;
}

enum status deceased_forget_erased(struct node *node)
{
    const struct calendar *calendar = calendar_of(node);
    enum status status = OK;

    /* Check every date, because HQ can change a date's purpose. */
    for (size_t i = 0; i < calendar->count && status == OK; i++)
        status = forget_erased_on(node, calendar->list[i].date);
    return status;
}
