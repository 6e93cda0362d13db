/* SPDX-License-Identifier: MPL-2.0 */
/* join_dates.h - Decide from which day a member is active (R23.8).
 *
 * The gate keeps a member pending whose join date is ahead (gate/joining.h).  members/lapse.c
 * applies the same rule to each stored member, every day and before each count. */
#ifndef CHAPTERD_OWN_JOIN_DATES_H
#define CHAPTERD_OWN_JOIN_DATES_H

#include "daemon/io/store.h"

#define JOIN_DATES_LIKELY_DAYS 366 /* a join date that is further ahead is probably mistyped */

enum join_step {
    JOIN_NOTHING,
    JOIN_BEGINS, /* the member has waited, and the date has come */
    JOIN_WAITS   /* the member is active early, by an older version, an undo or a wrong clock */
};

/* Return the latest join date with which a member is active at once.  That is today's date in
 * the easternmost time zone, so it is never after the next count date.  Returns 0 if the clock
 * is not set. */
int32_t join_dates_latest(void);
/* Return the join date that the member's own chapter has entered, or INT32_MIN. */
int32_t join_dates_of(const struct slice values[TIERS_ALL]);
/* Decide what a stored row of this node needs on `date`, which `is_count` marks as a count
 * date. */
enum status join_dates_judge(struct store_txn *txn, const struct change *row, int32_t date,
                             bool is_count, enum join_step *out_step) MUST_CHECK;
/* Check whether a member still waits, although their join date is known and not after
 * `date`. */
bool join_dates_has_begun(const struct slice values[TIERS_ALL], int32_t date);
/* Check whether a member waits for a join date that is unlikely on that day. */
bool join_dates_is_unlikely(const struct slice values[TIERS_ALL], int32_t today);

#endif
