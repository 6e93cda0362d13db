/* SPDX-License-Identifier: MPL-2.0 */
/* date.c - Convert dates in the Gregorian calendar. */
#include "proto/base/date.h"

#include <stdbool.h>

#define DAYS_UNTIL_1970 719468 /* from 1 March of year 0 */

int32_t date_of_month(int32_t month)
{
    /* Count years from March, so that the leap day is the last day of a year. */
    const int32_t year = (month - 2) / 12;
    const int32_t within = (month - 2) % 12;

    return year * 365 + year / 4 - year / 100 + year / 400 + (153 * within + 2) / 5 -
           DAYS_UNTIL_1970;
}

int32_t date_month(int32_t date)
{
    /* 400 years have 4,800 months and 146,097 days; this guess is never too early. */
    int32_t month = 1970 * 12 + (int32_t)((int64_t)date * 4800 / 146097) + 1;

    while (date_of_month(month) > date)
        month--;
    return month;
}

const char *date_format(int32_t date, char out[DATE_TEXT_SIZE])
{
    const int32_t month = date_month(date);
    unsigned digits = (unsigned)month / 12 % 10000 * 10000 + ((unsigned)month % 12 + 1) * 100 +
                      (unsigned)(date - date_of_month(month) + 1) % 100;

    /* An import formats several dates for each row, and snprintf() is slow. */
    for (int at = DATE_TEXT_SIZE - 2; at >= 0; at--) {
        const bool dash = at == 4 || at == 7;

        out[at] = dash ? '-' : (char)('0' + digits % 10);
        digits /= dash ? 1 : 10;
    }
    out[DATE_TEXT_SIZE - 1] = '\0';
    return out;
}

int32_t year_day_of(int32_t date)
{
    const int32_t month = date_month(date);

    return (month % 12 + 1) * 100 + date - date_of_month(month) + 1;
}

static int32_t day_in_month(int32_t month, int32_t day)
{
    const int32_t date = date_of_month(month) + day - 1;
    const int32_t last = date_of_month(month + 1) - 1;

    return date < last ? date : last;
}

int32_t year_day_next(int32_t day, int32_t date)
{
    const int32_t month = date_month(date) / 12 * 12 + day / 100 - 1;
    const int32_t this_year = day_in_month(month, day % 100);

    return this_year >= date ? this_year : day_in_month(month + 12, day % 100);
}

int32_t year_add_months(int32_t date, int32_t months)
{
    return day_in_month(date_month(date) + months, year_day_of(date) % 100);
}

int32_t year_term_end(int32_t start, int32_t months, int32_t year_ends)
{
    enum { LAST_MONTHS = 2 }; /* a membership that begins in these also covers the next year */

    return year_ends == 0
               ? year_add_months(start, months)
               : year_day_next(year_ends, year_add_months(start, months - 12 + LAST_MONTHS));
}
