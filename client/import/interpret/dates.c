/* SPDX-License-Identifier: MPL-2.0 */
/* dates.c - Assign the parts of a date to day, month and year, and read counts of time. */
#include "client/import/interpret/dates.h"

#include <string.h>
#include <time.h>

#include "client/import/languages/vocabulary.h"
#include "client/import/text.h"
#include "proto/base/date.h"
#include "proto/record.h"

enum date_order date_order_of(const char *text)
{
    return strcmp(text, "dmy") == 0   ? DATES_DAY_FIRST
           : strcmp(text, "mdy") == 0 ? DATES_MONTH_FIRST
           : strcmp(text, "ymd") == 0 ? DATES_YEAR_FIRST
                                      : DATES_UNDECIDED;
}

/* --- dates that are one number ------------------------------------------------------------ */

/* Read a number and drop its fraction.  Return -1 for any other text. */
static int64_t whole_number(struct slice text)
{
    int64_t number = 0;
    bool fraction = false;

    if (text.size == 0 || text.data[0] == '0')
        return -1;
    for (size_t i = 0; i < text.size; i++) {
        if (!fraction && (text.data[i] == '.' || text.data[i] == ','))
            fraction = true;
        else if (text.data[i] < '0' || text.data[i] > '9' || (!fraction && i == 13))
            return -1;
        else if (!fraction)
            number = 10 * number + text.data[i] - '0';
    }
    return number;
}

/* Recognize a count of days since 1900, such as 43538.  A spreadsheet writes this when a date
 * has lost its format.  Only 1954 to 2099 is accepted, so that a year is never mistaken for
 * such a count. */
static bool is_serial(int64_t number, int32_t *out_days)
{
    if (number < 20000 || number >= 73051)
        return false;
    *out_days = (int32_t)number - 25569;
    return true;
}

/* Recognize a Unix time of ten digits, or of thirteen in milliseconds. */
static bool is_unix_time(int64_t number, int year_max, int32_t *out_days)
{
    const int64_t seconds = number >= 1000000000000 ? number / 1000 : number;

    if (seconds < 1000000000 || seconds >= date_midnight(date_of_month((year_max + 1) * 12)))
        return false;
    *out_days = (int32_t)(seconds / DATE_SECONDS);
    return true;
}

/* --- dates in parts ----------------------------------------------------------------------- */

enum date_look date_look_at(const struct date_parts *parts)
{
    const int first = parts->number[0].value;
    const int second = parts->number[1].value;

    if (parts->month != 0 || parts->year_first)
        return DATE_CLEAR;
    if (first > 12 && second > 12)
        return DATE_NONE;
    if (first == second || first > 32)
        return DATE_CLEAR;
    if (first > 12 || second > 12)
        return first > 12 ? DATE_DAY_FIRST : DATE_MONTH_FIRST;
    return DATE_OPEN;
}

enum date_look date_look(struct slice text)
{
    struct date_parts parts;
    int32_t days;

    if (date_parse(text, &days) || (text.size == 5 && is_serial(whole_number(text), &days)))
        return DATE_CLEAR;
    /* Eight digits are more often a phone number or a member number. */
    if (whole_number(text) >= 0 || !date_parts_split(text, &parts) ||
        !date_parts_complete(&parts))
        return DATE_NONE;
    return parts.dotted && date_look_at(&parts) != DATE_NONE ? DATE_CLEAR
                                                             : date_look_at(&parts);
}

static bool parts_days(const struct date_parts *parts, struct date_number year, int month,
                       int day, const struct date_rules *rules, int32_t *out_days)
{
    const bool named = parts->month != 0 && !calendar_has_usual_months(rules->calendar);

    if (year.digits != 2 &&
        (year.digits == 4 ? year.value < 1000 : rules->calendar != CALENDAR_MINGUO))
        return false;
    return calendar_days(calendar_year(named ? CALENDAR_GREGORIAN : rules->calendar, year.value,
                                       rules->year_max),
                         month, day, out_days);
}

bool date_days(struct slice text, const struct date_rules *rules, int32_t *out_days)
{
    const int64_t number = whole_number(text);
    const struct date_number *numbers;
    enum date_order order = rules->order;
    struct date_parts parts;

    if (rules->calendar == CALENDAR_GREGORIAN && date_parse(text, out_days))
        return true;
    if (is_serial(number, out_days) || is_unix_time(number, rules->year_max, out_days))
        return true;
    if (!date_parts_split(text, &parts) || !date_parts_complete(&parts))
        return false;
    numbers = parts.number;
    if (parts.month != 0)
        return parts_days(&parts, date_parts_year(&parts), parts.month,
                          numbers[parts.year_first].value, rules, out_days);
    if (parts.year_first || (order == DATES_YEAR_FIRST && numbers[2].digits <= 2))
        return parts_days(&parts, numbers[0], numbers[1].value, numbers[2].value, rules,
                          out_days);
    if ((parts.dotted && !rules->dots_follow_order) || numbers[0].value == numbers[1].value)
        order = DATES_DAY_FIRST;
    return (order == DATES_DAY_FIRST || order == DATES_MONTH_FIRST) &&
           parts_days(&parts, numbers[2], numbers[order == DATES_DAY_FIRST].value,
                      numbers[order == DATES_MONTH_FIRST].value, rules, out_days);
}

static struct date_number take_number(struct slice text, size_t *at)
{
    struct date_number number = { 0, 0 };

    for (; *at < text.size && text_is_digit(text.data[*at]); number.digits++)
        number.value = number.value % 10000 * 10 + text.data[(*at)++] - '0';
    return number;
}

static size_t next_digit(struct slice text, size_t at)
{
    while (at < text.size && !text_is_digit(text.data[at]))
        at++;
    return at;
}

/* "Dues 27" is a year, unless that year is so far off that the number must be the amount. */
static bool is_short_year(struct date_year year)
{
    const int ahead = year.last - date_month((int32_t)(time(NULL) / DATE_SECONDS)) / 12;

    return year.after.size == 0 && year.last > 2020 && ahead <= 1 &&
           (vocabulary_has("dues", year.before) || vocabulary_has("column.paid", year.before) ||
            slice_is_text(text_trim(year.before), "FY"));
}

struct date_year date_find_year(struct slice text)
{
    const size_t begin = next_digit(text, 0);
    size_t end = begin;
    const struct date_number first = take_number(text, &end);
    const int named =
        first.digits == 2 ? 2000 + first.value : first.value - (first.value > 2550 ? 543 : 0);

    if (named < 1970 || named > 2099)
        return (struct date_year){ .last = 0 };
    const uint8_t *remark = memchr(text.data + end, '(', text.size - end);

    if (remark != NULL && next_digit(text, (size_t)(remark - text.data)) < text.size)
        text.size = (size_t)(remark - text.data); /* as in "Paid 2028 (30 EUR)" */
    size_t at = next_digit(text, end);
    const bool is_near = at - end <= strlen(" – ");
    const struct date_number second = take_number(text, &at);
    /* 2011/12 may be a month, and 11/12 a day. */
    const bool is_season =
        is_near && second.value > 12 &&
        second.value == (first.value + 1) % (second.digits == 2 ? 100 : 10000);

    end = is_season ? at : end;
    const struct date_year year = { named + is_season, is_season, slice_of(text.data, begin),
                                    text_trim(slice_of(text.data + end, text.size - end)) };
    const bool is_date =
        next_digit(text, end) < text.size && (begin == 0 || text.data[end] != ' ');

    return !is_date && (first.digits == 4 || is_season || is_short_year(year))
               ? year
               : (struct date_year){ .last = 0 };
}

static int32_t end_in(int year, int32_t year_ends)
{
    return year_day_next(year_ends == 0 ? 1231 : year_ends, date_of_month(year * 12));
}

/* A membership year is named after the calendar year that has most of it. */
int32_t date_year_end(struct date_year year, int32_t year_ends)
{
    return end_in(year.last + (!year.is_season && year_ends != 0 && year_ends < 601),
                  year_ends);
}

bool date_period(struct slice text, const struct date_rules *rules, int32_t *out_days)
{
    const struct date_year named = date_find_year(text);
    struct date_parts parts;
    struct date_number year;
    int month;

    if (rules->last_day && named.last != 0 && rules->calendar == CALENDAR_GREGORIAN &&
        named.before.size + named.after.size == 0 &&
        (named.is_season || whole_number(text) == named.last)) {
        *out_days = end_in(named.last, rules->year_ends);
        return true;
    }

    if (!date_parts_split(text, &parts) || date_parts_complete(&parts) || parts.count == 0)
        return false;
    year = date_parts_year(&parts);
    if (year.digits < 3 ||
        calendar_gregorian_year(calendar_year(rules->calendar, year.value, 0)) > 2199)
        return false;
    month = parts.count == 2   ? parts.number[parts.year_first].value
            : parts.month != 0 ? parts.month
            : !rules->last_day ? 1
                               : 12 + (rules->calendar == CALENDAR_ETHIOPIAN);
    for (int day = rules->last_day ? 31 : 1; day > 0; day--)
        if (parts_days(&parts, year, month, day, rules, out_days))
            return true;
    return false;
}

bool date_read(struct slice text, enum date_order order, int year_max, char out_date[DATE_SIZE])
{
    int32_t days;

    if (!date_days(text, &(struct date_rules){ .order = order, .year_max = year_max }, &days))
        return false;
    (void)date_format(days, out_date);
    return true;
}

/* --- missing dates ------------------------------------------------------------------------ */

/* Day zero of databases, spreadsheets and Unix: the year, and the sum of month and day. */
static const int zeros[][2] = { { 0, 0 },     { 1, 2 },    { 1753, 2 }, { 1899, 42 },
                                { 1899, 43 }, { 1900, 1 }, { 1900, 2 }, { 1904, 2 },
                                { 1969, 43 }, { 1970, 2 } };

/* Rule out most dates without parsing them, by their first number of four digits. */
static bool may_be_null(struct slice text)
{
    int number = 0;
    int digits = 0;

    for (size_t i = 0; i < text.size && digits < 4; i++) {
        const bool digit = text.data[i] >= '0' && text.data[i] <= '9';

        number = digit ? 10 * number + text.data[i] - '0' : 0;
        digits = digit ? digits + 1 : 0;
    }
    for (size_t i = 0; i < COUNT_OF(zeros) && number <= 1970; i++)
        if (number == zeros[i][0])
            return true;
    return false;
}

bool date_is_null(struct slice text)
{
    struct date_parts parts;
    struct date_number year;
    int sum;

    if (slice_is_text(text, "0"))
        return true;
    if (!may_be_null(text) || !date_parts_split(text, &parts) || !date_parts_complete(&parts))
        return false;
    year = date_parts_year(&parts);
    sum = parts.month + parts.number[0].value + parts.number[1].value + parts.number[2].value -
          year.value;
    for (size_t i = 0; i < COUNT_OF(zeros); i++)
        if (year.value == zeros[i][0] && sum == zeros[i][1] && (year.digits == 4 || sum == 0))
            return true;
    return false;
}
