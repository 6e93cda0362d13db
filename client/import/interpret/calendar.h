/* SPDX-License-Identifier: MPL-2.0 */
/* calendar.h - Convert dates of the calendars that follow a simple, exact rule.
 *
 * dates.c calls this module for each date that it has parsed.  The Nepali, lunar Hijri and
 * Hebrew calendars are not converted, and date_years.c asks about their dates. */
#ifndef CHAPTERCTL_CALENDAR_H
#define CHAPTERCTL_CALENDAR_H

#include "proto/base/mp.h"

enum calendar {
    CALENDAR_GREGORIAN,
    CALENDAR_BUDDHIST,
    CALENDAR_MINGUO,
    CALENDAR_PERSIAN,
    CALENDAR_ETHIOPIAN,
    CALENDAR_COUNT
};

/* Return the name that a map uses for the calendar. */
const char *calendar_name(enum calendar calendar);
bool calendar_of(struct slice name, enum calendar *out_calendar);

struct calendar_year {
    enum calendar calendar;
    int year;
};
/* Complete a year as written.  A two-digit year becomes the latest such year up to the
 * Gregorian year_max.  A year that is not in the calendar's present age is Gregorian, because
 * lists mix both. */
struct calendar_year calendar_year(enum calendar calendar, int written, int year_max);
/* Return the Gregorian year in which the year begins. */
int calendar_gregorian_year(struct calendar_year year);
/* Check whether the calendar has the Gregorian months. */
bool calendar_has_usual_months(enum calendar calendar);
/* Count the days since 1970.  Return false if the date does not exist or is before 1900. */
bool calendar_days(struct calendar_year year, int month, int day, int32_t *out_days);

#endif
