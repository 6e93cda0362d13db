/* SPDX-License-Identifier: MPL-2.0 */
/* dates.h - Read dates in the formats that people and programs use.
 *
 * A date such as 03/04/2024 is ambiguous.  date_columns.c looks at all dates of an imported
 * file to find the order of day and month and the calendar.  cell.c then converts each date. */
#ifndef CHAPTERCTL_DATES_H
#define CHAPTERCTL_DATES_H

#include "client/import/interpret/calendar.h"
#include "client/import/interpret/date_parts.h"

enum date_order { DATES_UNDECIDED, DATES_DAY_FIRST, DATES_MONTH_FIRST, DATES_YEAR_FIRST };
/* Parse "dmy", "mdy" or "ymd".  Return DATES_UNDECIDED for anything else. */
enum date_order date_order_of(const char *text);

/* What a text reveals about the order of day and month. */
enum date_look {
    DATE_NONE,        /* not a date */
    DATE_CLEAR,       /* unambiguous, but says nothing about other dates */
    DATE_DAY_FIRST,   /* 25/12/2020 */
    DATE_MONTH_FIRST, /* 12/25/2020 */
    DATE_OPEN         /* 03/04/2024 */
};
enum date_look date_look(struct slice text);
/* Do the same for a complete date, ignoring that dots usually put the day first. */
enum date_look date_look_at(const struct date_parts *parts);

/* How to read the dates of a column. */
struct date_rules {
    enum date_order order;
    enum calendar calendar;
    bool dots_follow_order; /* otherwise 03.04.2024 has the day first */
    int year_max;           /* a two-digit year is the latest such year up to this one */
    bool last_day;          /* a year or a month stands for its last day */
    int32_t year_ends;      /* the last day of the membership year, if years stand for that */
    bool reaches_1970;      /* other dates are as old, so 1970-01-01 is no placeholder */
};

#define DATE_SIZE 11
/* Count the days since 1970, dropping any time.  Return false if text is not a date, or if it
 * is ambiguous and the order is undecided. */
bool date_days(struct slice text, const struct date_rules *rules, int32_t *out_days);
/* Do the same for a year, a season or a month ("2025", "2026/27", "06/2026", "December
 * 2026"). */
bool date_period(struct slice text, const struct date_rules *rules, int32_t *out_days);
/* A year such as 2027, or a season such as 2026/27, within a text. */
struct date_year {
    int last; /* the Gregorian year, or the second of a season; 0 if the text has none */
    bool is_season;
    struct slice before, after;
};
struct date_year date_find_year(struct slice text);
/* Return the last day of the membership year that has this name. */
int32_t date_year_end(struct date_year year, int32_t year_ends);
/* Convert a Gregorian date to YYYY-MM-DD. */
bool date_read(struct slice text, enum date_order order, int year_max,
               char out_date[DATE_SIZE]);
/* Recognize what programs write for a missing date, such as 0000-00-00 or 1970-01-01. */
bool date_is_null(struct slice text);

#endif
