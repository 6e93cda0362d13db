/* SPDX-License-Identifier: MPL-2.0 */
/* calendar.c - Shift years, and count the days of Persian and Ethiopian dates. */
#include "client/import/interpret/calendar.h"

#include "proto/base/date.h"

static const struct {
    const char *name;
    int offset; /* add this to get the Gregorian year */
    int first;  /* the years of the present age */
    int last;
} calendars[CALENDAR_COUNT] = {
    [CALENDAR_GREGORIAN] = { "gregorian", 0, 0, 9999 },
    [CALENDAR_BUDDHIST] = { "buddhist", -543, 2443, 2699 },
    [CALENDAR_MINGUO] = { "minguo", 1911, 1, 199 },
    [CALENDAR_PERSIAN] = { "persian", 621, 1279, 1499 },
    [CALENDAR_ETHIOPIAN] = { "ethiopian", 7, 1893, 2099 },
};

const char *calendar_name(enum calendar calendar)
{
    return calendars[calendar].name;
}

bool calendar_of(struct slice name, enum calendar *out_calendar)
{
    for (int i = 0; i < CALENDAR_COUNT; i++)
        if (slice_is_text(name, calendars[i].name)) {
            *out_calendar = (enum calendar)i;
            return true;
        }
    return false;
}

struct calendar_year calendar_year(enum calendar calendar, int written, int year_max)
{
    const int latest = year_max - calendars[calendar].offset;
    int year = written;

    if (written < 100 && calendar != CALENDAR_MINGUO) {
        year += latest - latest % 100;
        year -= year > latest ? 100 : 0;
    } else if (written < calendars[calendar].first || written > calendars[calendar].last)
        calendar = CALENDAR_GREGORIAN;
    return (struct calendar_year){ calendar, year };
}

int calendar_gregorian_year(struct calendar_year year)
{
    return year.year + calendars[year.calendar].offset;
}

bool calendar_has_usual_months(enum calendar calendar)
{
    return calendar != CALENDAR_PERSIAN && calendar != CALENDAR_ETHIOPIAN;
}

/* Return a month's first day.  The month after the last is the first of the next year.  The
 * Persian cycle of 33 years agrees with the official calendar throughout the present age. */
static int32_t month_start(struct calendar_year of, int month)
{
    const int year = of.year;

    if (of.calendar == CALENDAR_PERSIAN && month == 13)
        return month_start((struct calendar_year){ of.calendar, year + 1 }, 1);
    if (of.calendar == CALENDAR_PERSIAN)
        return 365 * (year - 1) + (8 * year + 21) / 33 + 30 * (month - 1) +
               (month > 7 ? 6 : month - 1) - 492268;
    if (of.calendar == CALENDAR_ETHIOPIAN && month == 14)
        return month_start((struct calendar_year){ of.calendar, year + 1 }, 1);
    if (of.calendar == CALENDAR_ETHIOPIAN)
        return 365 * year + year / 4 + 30 * (month - 1) - 716732;
    return date_of_month(calendar_gregorian_year(of) * 12 + month - 1);
}

bool calendar_days(struct calendar_year year, int month, int day, int32_t *out_days)
{
    int32_t days;

    if (calendar_gregorian_year(year) < 1900 || day < 1 || month < 1 ||
        month > (year.calendar == CALENDAR_ETHIOPIAN ? 13 : 12))
        return false;
    days = month_start(year, month) + day - 1;
    if (days > DATE_MAX || (day > 5 && days >= month_start(year, month + 1)))
        return false;
    *out_days = days;
    return true;
}
