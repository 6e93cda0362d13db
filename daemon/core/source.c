/* SPDX-License-Identifier: MPL-2.0 */
/* source.c - Weigh the time that a source has taken against what another peer promises. */
#include "daemon/core/source.h"

#define STEP_MS_MAX 2000 /* a longer step means that this node was busy or had no one to ask */
#define DOUBLINGS_MAX 12
/* A rival must be this many times as fast. It then makes up for the source's whole work in that
 * fraction of the time, and peers that share one slow line do not displace each other. */
#define RIVAL_FACTOR 8
#define TRIAL_FACTOR 2
#define RIVAL_SPEED_MIN 1000           /* an old measurement must not rule a peer out forever */
#define SPARE_BYTES (2u * 1024 * 1024) /* for large rows, and other answers on the same link */
#define ROWS_MAX UINT32_MAX            /* a claim may be any number */

void source_count(struct source *source, uint64_t received, enum source_state state,
                  int64_t now_ms)
{
    const int64_t passed_ms = now_ms - source->counted_ms;
    const int64_t step_ms = passed_ms < STEP_MS_MAX ? passed_ms : STEP_MS_MAX;

    source->spent_ms += step_ms;
    if (state == SOURCE_ASKED)
        source->asked_ms += step_ms;
    if (state == SOURCE_AWAY)
        source->waited_ms += step_ms;
    source->counted_ms = now_ms;
    source->bytes += received - source->counted_bytes;
    source->counted_bytes = received;
}

static int64_t doubled(int64_t ms, uint32_t times)
{
    return ms << (times < DOUBLINGS_MAX ? times : DOUBLINGS_MAX);
}

bool source_had_turn(const struct source *source, uint32_t handovers)
{
    return source->spent_ms >= doubled(SOURCE_TURN_MS, handovers);
}

bool source_is_due_for_trial(const struct source *source, uint32_t trials)
{
    /* Each trial wastes bytes if this node's own line is slow, so they quickly become rare. */
    return source->asked_ms >= doubled(SOURCE_UNTRIED_MS, 2 * trials);
}

bool source_wins_trial(const struct source *tried, const struct source *source)
{
    return tried->bytes * (uint64_t)(source->spent_ms / 1000) >
           TRIAL_FACTOR * source->bytes * (uint64_t)(tried->spent_ms / 1000);
}

bool source_is_outrun(const struct source *source, const struct pace *rival, uint64_t rows)
{
    const uint64_t speed =
        pace_speed(rival) > RIVAL_SPEED_MIN ? pace_speed(rival) : RIVAL_SPEED_MIN;
    const uint64_t could = speed * (uint64_t)(source->spent_ms / 1000);
    const uint64_t whole = (rows < ROWS_MAX ? rows : ROWS_MAX) * SOURCE_ROW_BYTES;

    /* The second test catches a source that looks fast because it sends padding. */
    return could > RIVAL_FACTOR * source->bytes || could > 2 * whole + SPARE_BYTES;
}

bool source_is_awaited(const struct source *source)
{
    /* Do not wait longer than the work took that would be lost. */
    return source->waited_ms < SOURCE_WAIT_MS_MAX &&
           source->waited_ms < source->spent_ms - source->waited_ms;
}
