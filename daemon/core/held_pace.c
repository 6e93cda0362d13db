/* SPDX-License-Identifier: MPL-2.0 */
/* held_pace.c - Apply the limits on the traffic of held backups. */
#include "daemon/core/held_pace.h"

#define DAY_S 86400
#define LARGE_BYTES 1000000 /* a base from this size on has the full credit for differences */

static const struct rate_limit base_limit = { 1000000, 37 };

static struct rate_limit difference_limit(uint64_t base_size)
{
    const uint64_t size = base_size < LARGE_BYTES ? base_size : LARGE_BYTES;

    return (struct rate_limit){ 100000 + 400000 * size / LARGE_BYTES,
                                2 + 16 * size / LARGE_BYTES };
}

/* A time in the future comes from a wrong clock, and must not put anything off. */
static bool has_passed(uint64_t span_s, uint64_t since_s, uint64_t now_s)
{
    return since_s > now_s || now_s - since_s >= span_s;
}

enum held_kind held_pace_decide(struct held_pace pace, const struct held_need *need)
{
    const struct rate_limit limit = difference_limit(need->base_size);
    const int64_t now_ms = (int64_t)need->now_s * 1000;
    const bool has_settled =
        need->is_quiet || has_passed(HELD_BUSY_S, need->waiting_s, need->now_s);
    const bool may_renew = rate_has(&pace.bases, &base_limit, now_ms) ||
                           has_passed(DAY_S, pace.base_s, need->now_s);

    if (need->base_size == 0)
        return has_settled ? HELD_SEND_BASE : HELD_SEND_NOTHING;
    if (need->is_outdated && (may_renew || need->is_free))
        return HELD_SEND_BASE;
    if (need->waiting_s == 0 || !has_settled)
        return HELD_SEND_NOTHING;
    if (need->difference_size > 32768 + need->base_size / 32 && may_renew)
        return HELD_SEND_BASE;
    if (rate_has(&pace.differences, &limit, now_ms) ||
        has_passed(HELD_BEHIND_S, need->waiting_s, need->now_s))
        return HELD_SEND_DIFFERENCE;
    return HELD_SEND_NOTHING;
}

bool held_pace_prefers_base(uint64_t base_size, uint64_t difference_size)
{
    return difference_size > base_size / 4;
}

void held_pace_charge(struct held_pace *pace, enum held_kind decided, uint64_t base_size,
                      uint64_t size, uint64_t now_s)
{
    const bool is_base = decided == HELD_SEND_BASE;
    const struct rate_limit limit = is_base ? base_limit : difference_limit(base_size);
    struct rate *rate = is_base ? &pace->bases : &pace->differences;
    const uint64_t debt_max = limit.per_second * (is_base ? DAY_S : HELD_BEHIND_S);

    rate_charge(rate, &limit, size, (int64_t)now_s * 1000);
    rate_forgive(rate, &limit, debt_max);
}
