/* SPDX-License-Identifier: MPL-2.0 */
/* join_dates.c - Compare a member's join date with the clock, or with a count date. */
#include "daemon/own/join_dates.h"
#include "daemon/io/clock.h"
#include "daemon/own/history.h"
#include "daemon/records/today.h"
#include "proto/base/date.h"
#include "proto/members/joining.h"
#include "proto/members/layers.h"

#define AHEAD_OF_UTC_MAX_S (14 * 3600)

int32_t join_dates_latest(void)
{
    if (today_by_clock() == 0)
        return 0;
    return (int32_t)((clock_wall_s() + AHEAD_OF_UTC_MAX_S) / DATE_SECONDS);
}

int32_t join_dates_of(const struct slice values[TIERS_ALL])
{
    const bool is_covered = history_field(values, slice_of_text(LAYER_OWN "joined")).size != 0;

    return history_date(values, is_covered ? LAYER_OWN "joined" : "joined", INT32_MIN);
}

/* A count may be late, and then leaves alone those who have joined since its midnight. */
static bool is_early(struct slice published, int32_t joined, int32_t date, bool is_count)
{
    uint64_t updated_s = 0;

    if (joined <= date)
        return false;
    (void)mp_map_get_uint(published, "updated", &updated_s);
    if (is_count && updated_s < (uint64_t)date_midnight(date))
        return true;
    return joined > join_dates_latest();
}

enum status join_dates_judge(struct store_txn *txn, const struct change *row, int32_t date,
                             bool is_count, enum join_step *out_step)
{
    const struct slice published = row->value[TIER_FEDERATION];
    struct slice values[TIERS_ALL];
    enum status status;

    *out_step = JOIN_NOTHING;
    if (row->type != RECORD_MEMBER || value_is_removal(published))
        return OK;
    const bool is_active = member_status_of(mp_map_text(published, "status")) == MEMBER_ACTIVE;

    if (!is_active && !joining_waits(published))
        return OK;
    if ((status = store_get_values(txn, row, values)) != OK)
        return status;
    const int32_t joined = join_dates_of(values);

    if (is_active && is_early(published, joined, date, is_count))
        *out_step = JOIN_WAITS;
    else if (!is_active && joined <= date)
        *out_step = JOIN_BEGINS;
    return OK;
}

bool join_dates_has_begun(const struct slice values[TIERS_ALL], int32_t date)
{
    const int32_t joined = join_dates_of(values);

    return joining_waits(values[TIER_FEDERATION]) && joined != INT32_MIN && joined <= date;
}

bool join_dates_is_unlikely(const struct slice values[TIERS_ALL], int32_t today)
{
    return joining_waits(values[TIER_FEDERATION]) &&
           join_dates_of(values) > today + JOIN_DATES_LIKELY_DAYS;
}
