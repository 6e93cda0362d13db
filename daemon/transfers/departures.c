/* SPDX-License-Identifier: MPL-2.0 */
/* departures.c - Compare a departure with both feeds, and put the member where they belong. */
#include "daemon/transfers/departures.h"
#include "daemon/gate/gate.h"
#include "daemon/gate/trail.h"
#include "daemon/members/lapse.h"
#include "daemon/members/undo_removal.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/day_start.h"
#include "daemon/records/erased.h"
#include "daemon/records/feed_end.h"
#include "daemon/transfers/lost_fields.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

/* Check whether a revocation has discarded the arrival, before HQ could pass the member on. */
static bool is_stranded(struct node *node, const struct trail_stop *later)
{
    const struct trail_stop at_hq = trail_at("hq", later->member);
    struct trail_stop former;

    return feed_end_is_final(node, later->chapter) && !BUG(STRANDED_FORGOTTEN) &&
           trail_follow(node, RECORD_ARRIVAL, later, &former) == NOT_FOUND &&
           trail_follow(node, RECORD_ARRIVAL, &at_hq, &former) == NOT_FOUND;
}

/* Check whether a recovery has brought back the departure, but not the member's removal. */
static bool is_left_over(struct node *node, const uint8_t member[ID_SIZE],
                         uint64_t departed_seq, const struct trail_stop *later)
{
    struct trail_stop former;
    struct change record;

    return feeds_own_mark(node)->epoch > 1 &&
           typed_records_get(node, node->feeds->own, RECORD_MEMBER, member, &record) &&
           record.seq < departed_seq &&
           trail_follow(node, RECORD_ARRIVAL, later, &former) == OK;
}

static enum status remove_again(struct node *node, const uint8_t member[ID_SIZE])
{
    const struct write_op op = write_op_remove(FROM_TRANSFER, member);
    struct write_result result;

    return gate_apply(node, &op, HISTORY_BY_TRANSFER, &result);
}

static enum status take_back(struct node *node, const uint8_t member[ID_SIZE],
                             struct trail_stop later)
{
    struct write_result result;
    enum status status;

    if ((status = undo_transfer(node, member, &result)) != OK)
        return status;
    if (result.status == OK)
        log_event(LOG_NOTICE, "event=transfer_undone to=%s", later.chapter);
    else
        log_event(LOG_WARNING,
                  "event=transfer_lost to=%s remedy=\"HQ revoked that chapter before it "
                  "learned of a transfer, and the member could not be restored here. Check "
                  "that everyone who moved there is still a member somewhere.\"",
                  later.chapter);
    /* Without the key `arrival`, the departure is not looked at again. */
    return result.status == NOT_FOUND ? trail_give_up(node, member, &later)
                                      : trail_put(node, RECORD_DEPARTURE, member, &later);
}

enum status departures_repair(struct node *node, const struct change *departure)
{
    struct trail_stop later;
    uint8_t member[ID_SIZE];
    bool stranded;

    if (mp_map_get(departure->value[TIER_FEDERATION], "arrival").size == 0 ||
        !trail_read_departure(departure, member, &later))
        return NOT_FOUND;
    stranded = is_stranded(node, &later);
    if (!stranded && !is_left_over(node, member, departure->seq, &later)) {
        lost_fields_note_departure(node, departure);
        return NOT_FOUND;
    }
    if (day_start_holds(node) || lapse_holds(node))
        return AGAIN;
    return stranded ? take_back(node, member, later) : remove_again(node, member);
}

/* Check whether a chapter that has been through a recovery is up to date here. */
static bool has_recovered(struct node *node, uint32_t feed)
{
    return feed != NO_PEER && feeds_mark(node, feed, TIER_FEDERATION)->epoch > 1 &&
           freshness_state(&node->feeds->list[feed]->replica, &node->feeds->hq_beats,
                           node->self->is_hq, turn_now(node)) == STATE_CURRENT;
}

bool departures_is_lost(struct node *node, uint32_t feed, const uint8_t member[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, member);
    struct trail_stop later;
    struct trail_stop former;
    struct change record;
    struct slice erasure;
    uint8_t id[ID_SIZE];

    erased_record_id(RECORD_DEPARTURE, member, id);
    if (!typed_records_get(node, feed, RECORD_DEPARTURE, id, &record) ||
        !trail_read_departure(&record, id, &later))
        return false;
    const struct slice value = record.value[TIER_FEDERATION];
    const uint32_t receiver = feeds_find(node, later.chapter);
    const bool saw_arrival = mp_map_get(value, "arrival").size != 0;
    /* HQ has no history of a member whom it handed over (R25.11), and a revoked chapter cannot
     * write. */
    const bool handed_over = node->self->is_hq && feed == node->feeds->own &&
                             receiver != feed && !saw_arrival &&
                             trail_follow(node, RECORD_ARRIVAL, &here, &former) == OK &&
                             memcmp(former.member, member, ID_SIZE) == 0;
    const bool is_beyond_repair =
        handed_over || (saw_arrival && node->feeds->list[feed]->replica.revoked);
    /* Otherwise the old chapter still has the arrival, and offers it as surplus. */
    const bool both_forgot =
        saw_arrival && has_recovered(node, feed) && has_recovered(node, receiver);

    if (mp_map_get(value, "lost").size == 0 && !both_forgot &&
        !(is_beyond_repair && (receiver == node->feeds->own || is_stranded(node, &later) ||
                               has_recovered(node, receiver))))
        return false;
    return trail_follow(node, RECORD_ARRIVAL, &later, &former) == NOT_FOUND &&
           !typed_records_get(node, feed, RECORD_MEMBER, member, &record) &&
           !typed_records_get(node, receiver, RECORD_MEMBER, later.member, &record) &&
           erased_record(node, node->feeds->own, member, &erasure) == NOT_FOUND;
}
