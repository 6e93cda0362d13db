/* SPDX-License-Identifier: MPL-2.0 */
/* pause.c - Compute exponential backoff with jitter. */
#include "daemon/core/pause.h"
#include "chapterd/limits.h"
#include "proto/bug.h"

/* xorshift64* is good enough for jitter, and is reproducible from a seed. */
uint64_t pause_jitter(uint64_t *random_state, uint64_t below)
{
    uint64_t x = *random_state;

    x ^= x >> 12;
    x ^= x << 25;
    x ^= x >> 27;
    *random_state = x;
    return below == 0 ? 0 : (x * 2685821657736338717ull >> 33) % below;
}

int64_t pause_length(uint64_t *random_state, uint32_t failures)
{
    const uint32_t shift = failures < 8 ? failures : 8;
    int64_t length = BUG(RETRIED_AT_ONCE) ? 1 : (int64_t)RETRY_MS_MIN << shift;

    if (length > RETRY_MS_MAX)
        length = RETRY_MS_MAX;
    return length + (int64_t)pause_jitter(random_state, (uint64_t)length / 2 + 1);
}

bool pause_begin(struct pause *pause, uint32_t round, uint64_t *random_state, int64_t now_ms)
{
    const bool first = pause->failures == 0 || pause->round != round;

    pause->round = round;
    pause->until_ms = now_ms + pause_length(random_state, pause->failures);
    if (pause->failures < PAUSE_FAILURES_MAX)
        pause->failures++;
    return first;
}
