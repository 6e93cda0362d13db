/* SPDX-License-Identifier: MPL-2.0 */
/* backoff.c - Double the pause between attempts, up to a limit that grows with the outage. */
#include "daemon/io/transport/backoff.h"

#define OUTAGE_SHARE 8 /* a pause prolongs an outage by at most an eighth */
#define SECOND_PORT_PAUSE_MS_MAX (5 * 60000)
#define SPARE_PAUSE_MS_MAX (15 * 60000)
#define SPARE_STABLE_MS (10 * 60000) /* a spare link that ends sooner is flapping */

/* A peer that restarts at once is found within 0.1 s. At the longest pause, each cause costs
 * about 1 MB a day or less. */
static const struct {
    int64_t first_ms;
    int64_t early_ms_max; /* the limit at the start of an outage */
    int64_t late_ms_max;
} pauses[] = {
    [BACKOFF_OFFLINE] = { 50, 2000, 15000 },
    [BACKOFF_AWAY] = { 50, 2000, 60000 },
    [BACKOFF_HANDSHAKE] = { 50, 5000, 2 * 60000 },
    [BACKOFF_REFUSED] = { 1000, 30000, 5 * 60000 },
    [BACKOFF_FORBIDDEN] = { 60000, 10 * 60000, 60 * 60000 },
};

static int64_t clamp(int64_t value, int64_t low, int64_t high)
{
    return value < low ? low : value > high ? high : value;
}

int64_t backoff_failed(struct backoff *backoff, enum backoff_cause cause,
                       enum backoff_need need, int64_t now_ms)
{
    const bool by_need = cause != BACKOFF_FORBIDDEN; /* that cause has the longest pauses */
    const int64_t late_ms_max = by_need && need == BACKOFF_SECOND_PORT
                                    ? SECOND_PORT_PAUSE_MS_MAX
                                    : pauses[cause].late_ms_max;
    int64_t limit_ms = SPARE_PAUSE_MS_MAX;

    if (backoff->pause_ms == 0)
        backoff->since_ms = now_ms;
    if (!by_need || need != BACKOFF_SPARE)
        limit_ms = clamp((now_ms - backoff->since_ms) / OUTAGE_SHARE,
                         pauses[cause].early_ms_max, late_ms_max);
    backoff->pause_ms = clamp(2 * backoff->pause_ms, pauses[cause].first_ms, limit_ms);
    return backoff->pause_ms;
}

void backoff_worked(struct backoff *backoff, enum backoff_need need, int64_t lasted_ms)
{
    if (need != BACKOFF_SPARE || lasted_ms >= SPARE_STABLE_MS)
        backoff->pause_ms = 0;
}
