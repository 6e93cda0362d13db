/* SPDX-License-Identifier: MPL-2.0 */
/* target.h - Track the position that each feed's fetches aim for, from claims and proofs.
 *
 * A claim is what a peer says that it holds. A position is proven if its origin signed it.
 * This is a part of the state machine in replica.h, and only its parts use it. */
#ifndef CHAPTERD_CORE_TARGET_H
#define CHAPTERD_CORE_TARGET_H

#include "daemon/core/replica.h"

/* R4.4: Check whether the local copy must roll back to the point where HQ revoked the
 * chapter. */
bool target_goes_back(const struct replica_feed *feed, int tier);
/* Check whether the closed state is replacing this node's own state (see feed.h). */
bool target_is_replaced(const struct replica_feed *feed, int tier);
/* Check whether a peer's claim is worth fetching. For damaged rows, even a claim of the current
 * head is. */
bool target_is_wanted(const struct replica_claim *claim, const struct replica_feed *feed,
                      int tier);
void target_raise(struct replica_feed *feed, int tier, uint64_t epoch, uint64_t seq,
                  int64_t now_ms);
void target_raise_proven(struct replica_feed *feed, int tier, uint64_t epoch, uint64_t seq,
                         int64_t now_ms);
/* Set the target to the newest position that is verified or that a connected peer claims. A
 * false claim therefore disappears when its peer disconnects. */
void target_reset(struct replica *replica, uint32_t index, int tier);

#endif
