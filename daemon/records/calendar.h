/* SPDX-License-Identifier: MPL-2.0 */
/* calendar.h - the days that HQ's feed has declared or opened. */
#ifndef CHAPTERD_RECORDS_CALENDAR_H
#define CHAPTERD_RECORDS_CALENDAR_H

#include "daemon/io/store.h"
#include "proto/day.h"

struct node;

#define CALENDAR_DAYS_MAX 4096 /* three centuries of firsts */

struct calendar_day {
    int32_t date;
    enum day_purpose purpose;
    bool opened;
};

struct calendar {
    int32_t newest; /* that was opened; 0: none */
    size_t count;
    struct calendar_day list[CALENDAR_DAYS_MAX]; /* ascending */
};

/* Reads HQ's feed anew, and has the tallies of all feeds looked at. */
enum status calendar_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* A record of that type was put in the feed, or may have been. */
void calendar_note(struct node *node, uint32_t feed, enum record_type type);
/* The calendar with all that this turn has put. */
const struct calendar *calendar_of(struct node *node);

const struct calendar_day *calendar_find(const struct calendar *calendar, int32_t date);
bool calendar_is_opened(const struct calendar *calendar, int32_t date);
/* The first day that counts after that date: an opened one; after the newest of those, the
 * first of a month or a declared one. */
int32_t calendar_next(const struct calendar *calendar, int32_t after);

/* The row of a tally or a day in the feed of origin.  NOT_FOUND. */
enum status calendar_get_row(struct node *node, enum record_type type, const char *origin,
                             const char *code, int32_t date, struct store_row *out) MUST_CHECK;

#endif
