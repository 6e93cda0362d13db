/* SPDX-License-Identifier: MPL-2.0 */
/* surplus.h - Offer a recovered node the changes that its recovery left out.
 *
 * This node may hold a copy of a peer's data with changes that the peer lost when it was
 * restored.  This module offers the copy to that peer until the peer has dealt with it.
 * messages.c calls it when a peer sends its opening message (hello) or answers an offer, and
 * retained_offers.c repeats the offers periodically. */
#ifndef CHAPTERD_RECOVERY_SURPLUS_H
#define CHAPTERD_RECOVERY_SURPLUS_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

struct link;
struct node;

#define OFFER_INTERVAL_MS 10000

/* Offer the peer the states that are retained for it. */
void surplus_offer(struct node *node, const struct link *link);
void surplus_on_settled(struct node *node, struct link *link, struct slice message);
/* Tell the peer that its offer is settled, so that it can drop the state. */
void surplus_settle(struct node *node, const struct link *link, const uint8_t hash[HASH_SIZE]);

#endif
