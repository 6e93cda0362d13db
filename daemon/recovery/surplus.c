/* SPDX-License-Identifier: MPL-2.0 */
/* surplus.c - Offer retained states of closed epochs to their origin (R21.20 to R21.22).
 *
 * An offer is repeated until the origin settles it.  retained_offers.c and reissue.c are the
 * origin's side. */
#include "daemon/recovery/surplus.h"
#include "daemon/records/retained.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* --- offering ----------------------------------------------------------------------------- */

static void offer_one(struct node *node, const struct link *link,
                      const struct store_retained *retained)
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_offer(writer, retained->tiers & TIERS_BOTH, signed_head_bytes(&retained->head));
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

/* Return true if the state's signing key has left the roster, so that the origin would never
 * accept it (R14.11). */
static bool is_void(struct node *node, const struct store_retained *retained)
{
    const struct slice envelope = signed_head_bytes(&retained->head);
    struct head head;

    return !(retained->flags & RETAINED_MANUAL) && head_read(envelope, &head) == OK &&
           !roster_head_proven(node, envelope, &head);
}

static void drop_void(struct node *node, const struct store_retained *retained)
{
    if (turn_write(node) != NULL && turn_check(node, retained_drop(node, retained)) == OK)
        log_event(LOG_WARNING,
                  "event=surplus_not_kept feed=%s epoch=%llu remedy=\"ask that chapter to "
                  "check its last changes from that epoch; the copy kept here was dropped "
                  "because its signing key is no longer valid\"",
                  retained->origin, (unsigned long long)retained->epoch);
}

/* Check whether the peer takes states of that feed.  HQ passes them on to an origin that is
 * online, but has no link with this node. */
static bool takes_states(struct node *node, const char *peer, const char *origin)
{
    const uint32_t feed = feeds_find(node, origin);

    if (strcmp(peer, origin) == 0)
        return true;
    if (strcmp(peer, "hq") != 0 || feed == NO_PEER || feed == node->feeds->own)
        return false;
    const struct link *link = links_to_chapter(node, origin);

    return (link == NULL || !link->greeted) &&
           freshness_state(&node->feeds->list[feed]->replica, &node->feeds->hq_beats, false,
                           turn_now(node)) == STATE_CURRENT;
}

/* R21.21, R21.22 */
void surplus_offer(struct node *node, const struct link *link)
{
    const char *code = node->feeds->peers[link->peer]->code;
    const struct feed_mark *mine = feeds_own_mark(node);
    struct store_txn *txn;
    struct store_retained retained;
    enum status status;

    if (node->signing->locked_out && strcmp(code, "hq") == 0 && mine->seq != 0 &&
        retained_find(node, node->self->code, mine->epoch, mine->hash, &retained))
        offer_one(node, link, &retained);
    if (!node->retained->any || (txn = turn_read(node)) == NULL)
        return;
    for (status = store_next_retained(txn, NULL, &retained); status == OK;
         status = store_next_retained(txn, &retained, &retained)) {
        if (!takes_states(node, code, retained.origin) || !(retained.tiers & TIERS_FEDERATION))
            continue;
        if (is_void(node, &retained))
            drop_void(node, &retained);
        else
            offer_one(node, link, &retained);
        if (node->turn->failed)
            return;
    }
}

void surplus_settle(struct node *node, const struct link *link, const uint8_t hash[HASH_SIZE])
{
    struct mp_writer *writer = turn_writer(node);

    wire_write_settled(writer, hash);
    turn_send(node, link->handle, mp_writer_bytes(writer));
}

/* R21.21 */
void surplus_on_settled(struct node *node, struct link *link, struct slice message)
{
    const char *code = node->feeds->peers[link->peer]->code;
    struct wire_settled settled;
    struct store_retained retained;
    struct store_retained found = { .generation = 0 };
    struct store_txn *txn;
    enum status status;

    if (wire_read_settled(message, &settled) != OK) {
        node->turn->counters.messages_malformed++;
        return;
    }
    if (!node->retained->any || (txn = turn_read(node)) == NULL)
        return;
    for (status = store_next_retained(txn, NULL, &retained); status == OK;
         status = store_next_retained(txn, &retained, &retained))
        if (takes_states(node, code, retained.origin) &&
            memcmp(retained.hash, settled.hash, HASH_SIZE) == 0)
            found = retained;
    if (found.generation != 0 && turn_write(node) != NULL)
        (void)turn_check(node, retained_drop(node, &found));
}
