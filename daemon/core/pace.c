/* SPDX-License-Identifier: MPL-2.0 */
/* pace.c - Average the samples of a connection's speed, and size fetches to match. */
#include "daemon/core/pace.h"

#include "chapterd/limits.h"

#define MEMORY_MS 30000 /* halve the weight of the samples when they span this long */
#define SAMPLES_MIN 3   /* one pause of a busy peer must not make its connection slow */
#define MEASURED_MS_MIN 2000
#define GUESS_BYTES 2000 /* what a connection is presumed to carry in one round trip */
/* TCP doubles its timeout with each loss of the same packet. This covers three losses. */
#define PATIENCE_ROUND_TRIPS 20
#define SLOW_CREDIT 3
#define QUEUE_MS 1000
/* Every answer gets a chunk in this time, which is half of an older requester's timeout. */
#define ROUND_MS (WANT_TIMEOUT_MS / 2)
#define PACKED_SIZE_MIN 1024 /* smaller chunks would consist mostly of overhead */

static uint64_t average(const struct pace *pace)
{
    return pace->ms > 0 ? pace->bytes * 1000 / (uint64_t)pace->ms : 0;
}

void pace_add(struct pace *pace, uint64_t bytes, int64_t ms, bool saturated)
{
    if (ms < 1)
        ms = 1;
    if (!saturated) {
        const uint64_t speed = bytes * 1000 / (uint64_t)ms;

        if (speed <= pace_speed(pace))
            return;
        /* The samples so far were too low, so they must not hold the average down for long. */
        pace->bytes /= 4;
        pace->ms /= 4;
    }
    pace->bytes += bytes;
    pace->ms += ms;
    pace->samples += saturated && pace->samples < SAMPLES_MIN;
    while (pace->ms > MEMORY_MS) {
        pace->bytes /= 2;
        pace->ms /= 2;
    }
}

void pace_set(struct pace *pace, uint64_t bytes, int64_t ms)
{
    *pace = (struct pace){ .samples = SAMPLES_MIN, .round_trip_ms = pace->round_trip_ms };
    pace_add(pace, bytes, ms, true);
}

uint64_t pace_measured(const struct pace *pace)
{
    if (pace->samples < SAMPLES_MIN || pace->ms < MEASURED_MS_MIN)
        return 0;
    return average(pace) > 0 ? average(pace) : 1;
}

uint64_t pace_speed(const struct pace *pace)
{
    const uint64_t guess = pace->round_trip_ms > 0
                               ? GUESS_BYTES * 1000 / (uint64_t)pace->round_trip_ms + 1
                               : SERVE_PER_SECOND;

    if (pace_measured(pace) != 0)
        return pace_measured(pace);
    return average(pace) > guess ? average(pace) : guess;
}

bool pace_seems_slow(const struct pace *pace)
{
    return pace_speed(pace) < PACE_SLOW_BYTES_PER_S;
}

int64_t pace_patience_ms(const struct pace *pace)
{
    const int64_t patience_ms = WANT_TIMEOUT_MS + PATIENCE_ROUND_TRIPS * pace->round_trip_ms;

    return patience_ms < PACE_PATIENCE_MS_MAX ? patience_ms : PACE_PATIENCE_MS_MAX;
}

uint32_t pace_credit(const struct pace *pace)
{
    return pace_seems_slow(pace) ? SLOW_CREDIT : WANT_CREDIT_MAX / 2;
}

uint64_t pace_window(const struct pace *pace)
{
    return pace_speed(pace) * (uint64_t)(QUEUE_MS + pace->round_trip_ms) / 1000;
}

size_t pace_chunk_size(const struct pace *pace, size_t answers, unsigned packed_percent)
{
    uint64_t size = pace_speed(pace) * ROUND_MS / 1000 / answers;

    if (size < PACKED_SIZE_MIN)
        size = PACKED_SIZE_MIN;
    size = size * 100 / packed_percent;
    return size < SERVE_FILL_SIZE ? (size_t)size : SERVE_FILL_SIZE;
}
