/* SPDX-License-Identifier: MPL-2.0 */
/* date.h - Convert between dates and months, and format dates.
 *
 * A date is the number of days since 1970-01-01, and a month is year * 12 + month - 1.  All
 * dates are in UTC.  The daemon and the client programs share these functions. */
#ifndef CHAPTERD_DATE_H
#define CHAPTERD_DATE_H

#include <stdint.h>

#define DATE_SECONDS 86400
#define DATE_MAX 2932896 /* 9999-12-31 */
#define DATE_TEXT_SIZE 11

int32_t date_month(int32_t date);
int32_t date_of_month(int32_t month); /* returns the month's first day */
/* Format a date as YYYY-MM-DD, which date_parse() can read.  Returns out. */
const char *date_format(int32_t date, char out[DATE_TEXT_SIZE]);

/* Return the day of the year, as month * 100 + day. */
int32_t year_day_of(int32_t date);
/* Return the first date from `date` on that falls on this day of the year. */
int32_t year_day_next(int32_t day, int32_t date);
/* Return the same day some months later, or the last day of that month if it is shorter. */
int32_t year_add_months(int32_t date, int32_t months);
/* Return the last day of a term.  year_ends is the last day of the membership year, or 0. */
int32_t year_term_end(int32_t start, int32_t months, int32_t year_ends);

static inline int64_t date_midnight(int32_t date)
{
    return (int64_t)date * DATE_SECONDS;
}

#endif
