/* SPDX-License-Identifier: MPL-2.0 */
/* choice.h - Choose the peer to ask for a feed, and decide whether it can take a request.
 *
 * The origin and HQ are preferred, and peers that have failed come last.
 * This is a part of the state machine in replica.h, and only its parts use it. */
#ifndef CHAPTERD_CORE_CHOICE_H
#define CHAPTERD_CORE_CHOICE_H

#include "daemon/core/replica.h"

/* Weights for choosing a peer. The highest sum wins, and each weight exceeds the sum of the
 * lower ones. */
enum preference {
    PREFER_NOBODY = -1,     /* that peer cannot be asked */
    PREFER_SLOW_ORIGIN = 1, /* ranks below HQ, so that it sends its changes only once */
    PREFER_HQ = 2,
    PREFER_ORIGIN = 4,
    PREFER_UNFAILED = 8,     /* none of its answers was a mismatch */
    PREFER_CLOSED_STATE = 16 /* HQ, which holds the closed state that replaces the local one */
};

bool choice_has_mismatched(const struct replica_tier *state, uint32_t peer);
/* The federation tier can come from any peer that claims to be ahead. The hq tier can come only
 * from its origin. */
int choice_preference(const struct replica *replica, uint32_t index, int tier, uint32_t i);
/* Check whether the peer may be asked now. Otherwise lower *at_ms to when it may, if known. */
bool choice_is_ready(const struct replica_peer *peer, uint32_t index, int tier, int64_t now_ms,
                     int64_t *at_ms);
/* Choose the best peer, rotating among equals with each attempt. If none can be asked,
 * *out_at_ms is when to try again, or INT64_MAX if only news can change that. */
bool choice_pick(struct replica *replica, uint32_t index, int tier, int64_t now_ms,
                 uint32_t *out_peer, int64_t *out_at_ms);
/* Return an upper bound on the rows that the peer would send, going by its claim. */
uint64_t choice_rows_from(const struct replica *replica, uint32_t index, int tier,
                          uint32_t peer);
/* R12.16: Check whether the peer may get another request. More requests than it takes to keep a
 * slow link busy would only make each of them slower. */
bool choice_has_room(const struct replica *replica, const struct replica_peer *peer,
                     uint64_t rows);

#endif
