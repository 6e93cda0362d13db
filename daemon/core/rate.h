/* SPDX-License-Identifier: MPL-2.0 */
/* rate.h - Limit a rate with a token bucket.
 *
 * sync/peer_limits.c and sync/serve.c use it to limit the messages and bytes of each peer. The
 * functions are pure. The caller owns the bucket and passes in the time. */
#ifndef CHAPTERD_RATE_H
#define CHAPTERD_RATE_H

#include <stdbool.h>
#include <stdint.h>

struct rate_limit {
    uint64_t burst;      /* the capacity of the bucket */
    uint64_t per_second; /* the refill rate */
};
/* A token bucket. A zeroed bucket is full. */
struct rate {
    uint64_t used; /* thousandths of tokens that have not been refilled yet */
    int64_t at_ms;
};

/* Check whether at least one token is available. */
bool rate_has(struct rate *rate, const struct rate_limit *limit, int64_t now_ms);
/* Take `cost` tokens, even if fewer are available. */
void rate_charge(struct rate *rate, const struct rate_limit *limit, uint64_t cost,
                 int64_t now_ms);
/* Take `cost` tokens if at least one is available, and return false otherwise. An operation
 * that costs more than the bucket's capacity is therefore still possible. */
bool rate_take(struct rate *rate, const struct rate_limit *limit, uint64_t cost,
               int64_t now_ms);
/* Cancel any debt above `debt_max` tokens. */
void rate_forgive(struct rate *rate, const struct rate_limit *limit, uint64_t debt_max);

#endif
