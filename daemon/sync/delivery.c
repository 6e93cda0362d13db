/* SPDX-License-Identifier: MPL-2.0 */
/* delivery.c - Track how long this chapter's changes have been waiting to reach HQ. */
#include "daemon/sync/delivery.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

static int compare_claims(const struct replica_claim *a, const struct replica_claim *b)
{
    return feed_compare(a->epoch, a->seq, b->epoch, b->seq);
}

/* Save HQ's latest claim, because the planner forgets claims when the link goes down. */
static void hear_hq(struct node *node, int64_t now)
{
    struct delivery *delivery = node->delivery;
    const uint32_t peer = feeds_find_peer(node, "hq");
    const struct replica_claim *claim;

    if (peer == NO_PEER)
        return;
    claim = &node->feeds->peers[peer]->claim[node->feeds->own][TIER_FEDERATION];
    if (claim->seq == 0 || compare_claims(claim, &delivery->stored) == 0)
        return;
    delivery->stored = *claim;
    delivery->moved_ms = now;
}

static void drop_delivered(struct delivery *delivery)
{
    size_t done = 0;

    while (done < delivery->mark_count &&
           compare_claims(&delivery->marks[done].last, &delivery->stored) <= 0)
        done++;
    delivery->mark_count -= done;
    memmove(delivery->marks, delivery->marks + done,
            delivery->mark_count * sizeof delivery->marks[0]);
}

/* When the list is full, extend the last mark. Only the oldest mark's time is reported. */
static void mark_written(struct delivery *delivery, const struct replica_claim *mine,
                         int64_t now)
{
    const size_t count = delivery->mark_count;

    if (compare_claims(mine, &delivery->stored) <= 0 ||
        (count != 0 && compare_claims(mine, &delivery->marks[count - 1].last) == 0))
        return;
    if (count == 0 || (count < DELIVERY_MARKS_MAX &&
                       now - delivery->marks[count - 1].at_ms >= DELIVERY_SPACING_MS)) {
        delivery->marks[count].at_ms = now;
        delivery->mark_count++;
    }
    delivery->marks[delivery->mark_count - 1].last = *mine;
}

void delivery_turn(struct node *node)
{
    struct delivery *delivery = node->delivery;
    const struct feed_mark *own = feeds_own_mark(node);
    const struct replica_claim mine = { own->epoch, own->seq };
    const int64_t now = turn_now(node);

    if (node->self->is_hq)
        return;
    if (!delivery->begun) {
        delivery->begun = true;
        delivery->stored = mine;
        delivery->moved_ms = now;
    }
    hear_hq(node, now);
    drop_delivered(delivery);
    mark_written(delivery, &mine, now);
}

int64_t delivery_late_ms(const struct node *node)
{
    return node->delivery->mark_count != 0 ? node->delivery->marks[0].at_ms : 0;
}
