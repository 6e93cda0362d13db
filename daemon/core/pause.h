/* SPDX-License-Identifier: MPL-2.0 */
/* pause.h - Compute the exponential backoff after a failed fetch from a peer.
 *
 * core/attempt.c keeps a separate backoff for each peer, so a peer that advertises data it does
 * not have cannot delay fetches from the others. The functions are pure. */
#ifndef CHAPTERD_PAUSE_H
#define CHAPTERD_PAUSE_H

#include <stdbool.h>
#include <stdint.h>

#define PAUSE_FAILURES_MAX 16 /* the failure count stops here, at the longest delay */

/* The backoff state for fetching one tier of one feed from one peer. */
struct pause {
    int64_t until_ms;
    uint32_t failures; /* consecutive failures */
    uint32_t round;    /* the round of the last failure */
};

/* Return a pseudorandom number less than `below`. The same random_state gives the same
 * number. */
uint64_t pause_jitter(uint64_t *random_state, uint64_t below);
/* Return the delay in milliseconds after that many earlier failures. It doubles with each
 * failure up to a limit, and jitter is added. */
int64_t pause_length(uint64_t *random_state, uint32_t failures);
/* Record a failure and start the delay. Return true for the peer's first failure in this
 * round. */
bool pause_begin(struct pause *pause, uint32_t round, uint64_t *random_state, int64_t now_ms);

#endif
