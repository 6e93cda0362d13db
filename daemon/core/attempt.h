/* SPDX-License-Identifier: MPL-2.0 */
/* attempt.h - Keep the books on fetch requests that end, and back off after failures.
 *
 * A request may finish, fail through its peer's fault, or be interrupted and resumed.
 * This is a part of the state machine in replica.h, and only its parts use it. */
#ifndef CHAPTERD_CORE_ATTEMPT_H
#define CHAPTERD_CORE_ATTEMPT_H

#include "daemon/core/replica.h"

void attempt_begin_fetch_peer(struct replica *replica, struct fetch_peer *fetch_peer,
                              uint32_t peer, int64_t now_ms);
struct fetch_peer *attempt_fetch_peer(struct replica_feed *feed,
                                      const struct replica_pull *pull);
void attempt_end(struct replica *replica, struct replica_pull *pull);
/* Back off from a peer. If many peers fail, the cause is probably elsewhere, so back off from
 * all of them. */
struct pause *attempt_pause_peer(struct replica *replica, uint32_t index, int tier,
                                 uint32_t peer, int64_t now_ms);
void attempt_fail(struct replica *replica, uint32_t index, struct replica_pull *pull,
                  int64_t now_ms);
/* R12.17: End a request that is to be resumed. Its peer is not to blame. */
void attempt_interrupt(struct replica *replica, uint32_t index, struct replica_pull *pull);

#endif
