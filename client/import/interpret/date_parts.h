/* SPDX-License-Identifier: MPL-2.0 */
/* date_parts.h - Split a written date into its numbers and its month name.
 *
 * Weekdays, filler words and the time of day are dropped.  dates.c decides what the parts mean,
 * and date_counts.c gathers statistics about them. */
#ifndef CHAPTERCTL_DATE_PARTS_H
#define CHAPTERCTL_DATE_PARTS_H

#include "proto/base/mp.h"

#define DATE_WRITTEN_MAX 120 /* a longer text is not a date */

struct date_number {
    int value;
    int digits;
};

struct date_parts {
    size_t count;
    struct date_number number[3]; /* a year of a named era is already Gregorian */
    int month;                    /* from a month name, or 0 */
    bool year_first;
    bool dotted;       /* as in 14.03.2024 */
    bool unknown_word; /* why the text could not be split */
};

/* Return false if the text contains anything that does not belong in a date. */
bool date_parts_split(struct slice text, struct date_parts *parts);
/* Check that there is a day, a month and a year. */
bool date_parts_complete(const struct date_parts *parts);
/* Return the number that stands for the year.  There must be at least one number. */
struct date_number date_parts_year(const struct date_parts *parts);

#endif
