/* SPDX-License-Identifier: MPL-2.0 */
/* calendar.h - Cache the list of count dates, on which every chapter counts its members.
 *
 * The first of each month is a count date, and headquarters (HQ) can declare others. HQ
 * announces that a count date has begun by publishing its own signed count (tally) for it. The
 * cache is read from HQ's records at startup and again after they change. days/ and the
 * commands about count dates query it. */
#ifndef CHAPTERD_RECORDS_CALENDAR_H
#define CHAPTERD_RECORDS_CALENDAR_H

#include "daemon/io/store.h"
#include "proto/members/day.h"

struct node;

#define CALENDAR_DAYS_MAX 4096 /* three centuries of monthly dates */
#define ROLL_KEPT_DAYS 400     /* how long the lists of a date's voters are kept */

struct calendar_day {
    int32_t date;
    enum day_purpose purpose;
    bool opened;
};

struct calendar {
    int32_t newest;    /* the latest opened date; 0 if none */
    bool applications; /* as in HQ's classes */
    size_t count;
    struct calendar_day list[CALENDAR_DAYS_MAX]; /* sorted by date */
};

/* Reload the calendar from HQ's feed, and schedule a check of the tallies in all feeds. */
enum status calendar_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Note that a record of that type was, or may have been, written to the feed. */
void calendar_note(struct node *node, uint32_t feed, enum record_type type);
/* Return the calendar, including this turn's writes. */
const struct calendar *calendar_of(struct node *node);

const struct calendar_day *calendar_find(const struct calendar *calendar, int32_t date);
bool calendar_is_opened(const struct calendar *calendar, int32_t date);
/* Return the first count date after `after`. Up to the latest opened date, only opened dates
 * qualify. After it, the first of each month and the declared dates do. */
int32_t calendar_next(const struct calendar *calendar, int32_t after);
/* Check whether the date qualifies for calendar_next(). */
bool calendar_is_count_date(const struct calendar *calendar, int32_t date);
/* Check whether HQ has canceled its declaration of the date. The first of a month remains a
 * count date even then. */
bool calendar_is_withdrawn(struct node *node, int32_t date);

/* Get the row of a tally or a count date from the origin's feed. Return NOT_FOUND if there is
 * none. */
enum status calendar_get_row(struct node *node, enum record_type type, const char *origin,
                             const char *code, int32_t date, struct store_row *out) MUST_CHECK;

#endif
