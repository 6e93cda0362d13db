/* SPDX-License-Identifier: MPL-2.0 */
/* stranded.c - Take back a transferred member whose arrival a revocation has discarded. */
#include "daemon/transfers/stranded.h"
#include "daemon/members/lapse.h"
#include "daemon/members/undo.h"
#include "daemon/own/trail.h"
#include "daemon/own/write.h"
#include "daemon/records/day_start.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"
#include "proto/bug.h"

bool stranded_is(struct node *node, const struct change *departure)
{
    const struct replica_feed *feed;
    struct trail_stop later;
    struct trail_stop former;
    uint8_t member[ID_SIZE];
    uint32_t index;

    if (mp_map_get(departure->value[TIER_FEDERATION], "arrival").size == 0 ||
        !trail_read_departure(departure, member, &later) ||
        (index = feeds_find(node, later.chapter)) == NO_PEER || BUG(STRANDED_FORGOTTEN))
        return false;
    feed = &node->feeds->list[index]->replica;
    return feed->revoked && !replica_end_missed(feed, TIER_FEDERATION) &&
           !node->feeds->list[index]->building &&
           trail_follow(node, RECORD_ARRIVAL, &later, &former) == NOT_FOUND;
}

enum status stranded_take_back(struct node *node, const struct change *departure)
{
    struct write_result result;
    struct trail_stop later;
    uint8_t member[ID_SIZE];
    enum status status;

    if (!trail_read_departure(departure, member, &later))
        return OK;
    if (day_start_holds(node) || lapse_holds(node))
        return AGAIN;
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
    return trail_put(node, RECORD_DEPARTURE, member, &later);
}
