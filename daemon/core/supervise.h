/* SPDX-License-Identifier: MPL-2.0 */
/* supervise.h - Watch the fetch requests in progress, and replace late or slow peers.
 *
 * core/pace.c supplies the timeouts, and core/fetch_peer.c compares the speeds of peers.
 * This is a part of the state machine in replica.h, and only its parts use it. */
#ifndef CHAPTERD_CORE_SUPERVISE_H
#define CHAPTERD_CORE_SUPERVISE_H

#include "daemon/core/replica.h"

#define SLOT_MS WANT_TIMEOUT_MS /* a request gives up its slot after this time */

/* R12.16: Return the time at which the request counts as lost. */
int64_t supervise_late_ms(const struct replica *replica, const struct replica_pull *pull);
bool supervise_fetch_peer_is_ready(const struct replica *replica, uint32_t index, int tier,
                                   int64_t now_ms);
/* R12.21: Return to the resting fetch peer, unless the peer on trial has proved faster. */
void supervise_end_trial(struct replica *replica, uint32_t index, int tier, int64_t now_ms);
/* R12.18: Hand the fetch to the next peer in turn that outruns the current one. */
void supervise_hand_over(struct replica *replica, uint32_t index, int tier, int64_t now_ms);
void supervise_request(struct replica *replica, uint32_t index, int tier, int64_t now_ms);

#endif
