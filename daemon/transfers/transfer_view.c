/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_view.c - Assemble the state of a transfer from the two chapters' feeds. */
#include "daemon/transfers/transfer_view.h"
#include "daemon/gate/outgoing.h"
#include "daemon/gate/trail.h"
#include "daemon/io/clock.h"
#include "daemon/own/history.h"
#include "daemon/records/calendar.h"
#include "daemon/records/erased.h"
#include "daemon/records/feed_end.h"
#include "daemon/sync/beats.h"
#include "daemon/transfers/involvement.h"
#include "daemon/transfers/state.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

bool transfer_view_is_incoming(const struct node *node, const struct transfer_view *view)
{
    return strcmp(view->old.to, node->self->code) == 0;
}

static bool has(struct node *node, const char *origin, enum record_type type,
                const uint8_t id[ID_SIZE], struct transfer_view *view,
                struct change *out_record)
{
    const enum status status =
        typed_records_read(node, feeds_find(node, origin), type, id, out_record);

    view->damaged |= status != OK && status != NOT_FOUND;
    return status == OK;
}

/* Read one chapter's record of the transfer.  If it has none, the view still gets the
 * transfer's id and both chapter codes. */
static void get_record(struct node *node, const struct transfer *transfer, const char *origin,
                       struct transfer_view *view)
{
    struct transfer *out = strcmp(origin, transfer->from) == 0 ? &view->old : &view->new;
    struct change record;

    if (has(node, origin, RECORD_TRANSFER, transfer->id, view, &record) &&
        transfer_read(&record, origin, out) && strcmp(out->from, transfer->from) == 0 &&
        strcmp(out->to, transfer->to) == 0)
        return;
    memset(out, 0, sizeof *out);
    memcpy(out->id, transfer->id, ID_SIZE);
    memcpy(out->from, transfer->from, CODE_SIZE);
    memcpy(out->to, transfer->to, CODE_SIZE);
}

static void look_at_other(struct node *node, const char *code, struct transfer_view *view)
{
    const uint32_t index = feeds_find(node, code);
    const struct replica_feed *feed;
    enum feed_state state;

    if (index == NO_PEER)
        return;
    beats_take_waiting(node, index);
    feed = &node->feeds->list[index]->replica;
    state = freshness_state(feed, &node->feeds->hq_beats, node->self->is_hq, turn_now(node));
    /* Heartbeats pause when HQ goes offline, and an answer is better proof anyway (R24.6). */
    view->other_current = state == STATE_CURRENT || (state == STATE_STALE && !feed->ended);
    view->other_behind = state == STATE_BEHIND;
    /* A copy beyond the end has every arrival too, and may stay if a restore has lost the
     * end. */
    view->other_revoked =
        feed->revoked &&
        (!replica_claim_newer(&feed->until, &feed->feed.tier[TIER_FEDERATION]) ||
         feed_end_is_final(node, code));
    view->other_seq = feed->feed.tier[TIER_FEDERATION].seq;
}

/* R24.10: check whether a count date is imminent.  One chapter might otherwise count before the
 * transfer and the other after it. */
static bool is_day_near(struct node *node, const char *to)
{
    const uint64_t soon_s = clock_wall_s() + CLOCKS_APART_S;
    const int32_t date = (int32_t)(soon_s / DATE_SECONDS);
    const struct calendar *calendar;
    struct store_row tally;

    if (soon_s % DATE_SECONDS >= 2 * CLOCKS_APART_S)
        return false;
    calendar = calendar_of(node);
    return calendar_next(calendar, date - 1) == date &&
           !(calendar_is_opened(calendar, date) &&
             calendar_get_row(node, RECORD_TALLY, to, to, date, &tally) == OK);
}

/* R25.10: HQ may offer a member without knowing that their chapter has already sent them. */
static bool was_sent_directly(struct node *node, struct transfer_view *view)
{
    const struct trail_stop former = trail_at(view->old.dissolved, view->old.member);
    struct change record;

    return former.chapter[0] != '\0' &&
           has(node, view->old.to, RECORD_MEMBER,
               trail_after_transfer(&former, view->old.to).member, view, &record);
}

/* R25.11: check whether HQ has given the member to someone else, without knowing of the
 * release. */
static bool was_handed_over(struct node *node, const struct transfer *transfer,
                            const uint8_t new_member[ID_SIZE])
{
    const struct roster_node *place = roster_find(node, transfer->from);
    struct trail_stop at_hq = { .chapter = "hq" };
    struct trail_stop other;

    memcpy(at_hq.member, transfer->member, ID_SIZE);
    return place != NULL && place->entry.dissolved != 0 &&
           trail_follow(node, RECORD_ARRIVAL, &at_hq, &other) == OK &&
           strcmp(other.chapter, transfer->from) == 0 &&
           (trail_follow(node, RECORD_DEPARTURE, &at_hq, &other) != OK ||
            memcmp(other.member, new_member, ID_SIZE) != 0);
}

void transfer_view_take(struct node *node, const struct transfer *transfer,
                        struct transfer_view *out_view)
{
    const struct roster_node *place = roster_find(node, transfer->to);
    struct transfer_view view = { .now_ms = (uint64_t)clock_wall_ms() };
    uint8_t member[ID_SIZE];
    uint8_t arrival[ID_SIZE];
    struct change record;

    get_record(node, transfer, transfer->from, &view);
    get_record(node, transfer, transfer->to, &view);
    transfer_new_member(transfer, member);
    view.is_at_old = has(node, transfer->from, RECORD_MEMBER, view.old.member, &view, &record);
    view.is_at_new = has(node, transfer->to, RECORD_MEMBER, member, &view, &record);
    erased_record_id(RECORD_ARRIVAL, member, arrival);
    view.has_arrival = has(node, transfer->to, RECORD_ARRIVAL, arrival, &view, &record) ||
                       was_sent_directly(node, &view) ||
                       was_handed_over(node, &view.old, member);
    view.lacks_fields = view.is_at_new && transfer_view_is_incoming(node, &view) &&
                        transfer_view_lacks_fields(node, member, arrival);
    view.key_fits =
        place != NULL && memcmp(place->entry.curve_key, view.old.key, KEY_SIZE) == 0;
    view.day_is_near = is_day_near(node, transfer->to);
    look_at_other(node, transfer_view_is_incoming(node, &view) ? transfer->from : transfer->to,
                  &view);
    *out_view = view;
}

static bool take_if_mine(struct node *node, uint32_t feed, const struct change *record,
                         struct transfer_view *out_view)
{
    struct transfer transfer;

    if (!involvement_read(node, feed, record, &transfer))
        return false;
    transfer_view_take(node, &transfer, out_view);
    return true;
}

bool transfer_view_next(struct typed_records *records, struct transfer_view *out_view)
{
    struct change record;

    while (typed_records_next(records, &record))
        if (take_if_mine(records->node, records->feed, &record, out_view))
            return true;
    return false;
}

bool transfer_view_find(struct node *node, const uint8_t id[ID_SIZE],
                        struct transfer_view *out_view)
{
    struct change record;

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++)
        if (typed_records_get(node, feed, RECORD_TRANSFER, id, &record) &&
            take_if_mine(node, feed, &record, out_view) && out_view->old.state != TRANSFER_NONE)
            return true;
    return false;
}

bool transfer_view_own(struct node *node, const uint8_t id[ID_SIZE],
                       struct transfer_view *out_view)
{
    struct change record;

    return typed_records_get(node, node->feeds->own, RECORD_TRANSFER, id, &record) &&
           take_if_mine(node, node->feeds->own, &record, out_view);
}

/* Return the feed after that of `code`: the other chapters in order of code, if they have a
 * transfer of this chapter, then this node's.  The order does not depend on when this node
 * learned of a chapter. */
static uint32_t next_feed(struct node *node, const char *code)
{
    if (strcmp(code, node->self->code) == 0)
        return NO_PEER;
    for (size_t i = 0; i < node->roster->count; i++) {
        const char *other = node->roster->list[i]->entry.code;
        const uint32_t feed = strcmp(other, code) > 0 ? feeds_find(node, other) : NO_PEER;

        if (feed != NO_PEER && feed != node->feeds->own && involvement_in(node, feed))
            return feed;
    }
    return node->feeds->own;
}

struct transfer_walk transfer_walk_begin(struct node *node)
{
    return (struct transfer_walk){ .records = typed_records_of(node, next_feed(node, ""),
                                                               RECORD_TRANSFER) };
}

bool transfer_walk_next(struct transfer_walk *walk, struct transfer_view *out_view)
{
    struct node *node = walk->records.node;

    for (uint32_t feed; (feed = walk->records.feed) != NO_PEER;) {
        const char *origin = node->feeds->list[feed]->replica.feed.origin;
        struct transfer transfer;
        struct change record;

        if (walk->only_incoming && feed == node->feeds->own)
            break;
        while (typed_records_next(&walk->records, &record))
            if (involvement_read(node, feed, &record, &transfer) &&
                strcmp(transfer.from, origin) == 0) {
                transfer_view_take(node, &transfer, out_view);
                return true;
            }
        walk->records = typed_records_of(node, next_feed(node, origin), RECORD_TRANSFER);
    }
    return false;
}

bool transfer_view_of_member(struct node *node, const uint8_t member[ID_SIZE],
                             struct transfer_view *out_view)
{
    struct outgoing_search search;
    uint8_t departure[ID_SIZE];

    erased_record_id(RECORD_DEPARTURE, member, departure);
    if (turn_check(node, outgoing_search(node, node->feeds->own, departure, &search)) != OK)
        return false;
    while (outgoing_next(&search))
        if (search.transfer.dissolved[0] == '\0') { /* otherwise the member is not HQ's own */
            transfer_view_take(node, &search.transfer, out_view);
            return true;
        }
    return false;
}

static bool get_private(struct node *node, const uint8_t id[ID_SIZE], struct slice *out_map)
{
    struct store_txn *txn = turn_read(node);
    const enum status status =
        txn == NULL ? node->turn->error : store_get_private(txn, id, out_map);

    return status == OK || status == NOT_FOUND;
}

bool transfer_view_lacks_details(struct slice hq_value)
{
    return mp_map_get(hq_value, "name").size == 0 && mp_map_get(hq_value, "email").size == 0;
}

bool transfer_view_lacks_fields(struct node *node, const uint8_t member[ID_SIZE],
                                const uint8_t record[ID_SIZE])
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct slice values[TIERS_ALL];
    struct store_offered recovered;
    struct store_row row;

    if (!typed_records_get_member(node, member, values))
        return false;
    if (history_text(values, "name").size == 0)
        return true;
    /* An organization's name is public, and it may never have had a field in tier hq. */
    return transfer_view_lacks_details(values[TIER_HQ]) &&
           store_get_row(&node->turn->txn, generation, record, &row) == OK &&
           store_get_offered(&node->turn->txn, record, &recovered) == OK &&
           recovered.put_seq == row.seq[TIER_FEDERATION];
}

bool transfer_view_fields(struct node *node, const struct transfer_view *view,
                          uint8_t buffer[TRANSFER_PLAIN_MAX], struct slice *out_fields)
{
    const struct transfer *transfer = &view->old;
    struct change member = { .seq = 0 };
    struct slice values[TIERS_ALL];
    struct mp_writer writer;
    bool here;

    if (transfer_view_is_incoming(node, view))
        return transfer_open(transfer, node->self->federation,
                             node->self->identity.curve_secret, buffer, out_fields);
    here = typed_records_get(node, node->feeds->own, RECORD_MEMBER, transfer->member, &member);
    values[TIER_FEDERATION] = member.value[TIER_FEDERATION];
    values[TIER_HQ] = member.value[TIER_HQ];
    values[TIER_CHAPTER] = SLICE_NONE;
    mp_writer_init(&writer, buffer, TRANSFER_FIELDS_MAX);
    if (!get_private(node, here ? transfer->member : transfer->id, &values[TIER_CHAPTER]))
        return false;
    if (!here && values[TIER_CHAPTER].size == 0) /* lost in a restore */
        return transfer_reopen(transfer, node->self->federation,
                               node->self->identity.curve_secret, buffer, out_fields);
    if (history_fields(values, &writer) != OK)
        return false;
    *out_fields = mp_writer_bytes(&writer);
    return true;
}
