/* SPDX-License-Identifier: MPL-2.0 */
/* date_years.c - Compare the years as written with the present in each calendar. */
#include "client/import/interpret/date_years.h"

#include "client/base/language.h"
#include "client/import/interpret/columns.h"
#include "client/import/languages/vocabulary.h"
#include "proto/base/date.h"

/* How many years other calendars are behind or ahead of the Gregorian one. */
#define ETHIOPIAN_LAG 7
#define NEPALI_LEAD 57
#define HEBREW_LEAD 3760

static void offer_text(const struct date_columns *columns, const struct date_column *column)
{
    questions_choice(columns->reading->questions, "own", slice_of_text(column->label),
                     "Keep the column as text in a custom field");
}

static void offer_calendar(const struct date_columns *columns, enum calendar calendar)
{
    static const char *const labels[CALENDAR_COUNT] = {
        [CALENDAR_GREGORIAN] = N_("Gregorian, the international calendar"),
        [CALENDAR_BUDDHIST] = N_("Buddhist, as in Thailand (2567 is 2024)"),
        [CALENDAR_MINGUO] = N_("Minguo, as in Taiwan (113 is 2024)"),
        [CALENDAR_PERSIAN] = N_("Persian solar, as in Iran (1403 began in March 2024)"),
        [CALENDAR_ETHIOPIAN] = N_("Ethiopian (2017 began in September 2024)"),
    };

    questions_choice(columns->reading->questions, "calendar",
                     slice_of_text(calendar_name(calendar)), "%s", _(labels[calendar]));
}

/* --- the calendar ------------------------------------------------------------------------- */

static int gregorian(const struct date_column *column, enum calendar calendar, int written)
{
    return calendar_gregorian_year(calendar_year(calendar, written, column->rules.year_max));
}

/* Check for a Buddhist year of our time.  An end date in 2500 or 2999 means "never". */
static bool is_buddhist(const struct date_columns *columns, const struct date_column *column,
                        int written)
{
    const int ahead = gregorian(column, CALENDAR_BUDDHIST, written) - columns->this_year;

    return written > 2400 &&
           (column->rules.last_day ? ahead >= -40 && ahead <= 25 : ahead <= 1);
}

static bool is_mostly_buddhist(const struct date_columns *columns,
                               const struct date_column *column)
{
    uint64_t count = 0;

    for (int year = 2443; year <= column->year_max && year < 2700; year++)
        count += is_buddhist(columns, column, year) ? column->years[year] : 0;
    return count > 0 && count * 2 >= column->dated;
}

enum oddness { USUAL, ODD_IF_COMMON, ODD };

static enum oddness oddness_of(const struct date_columns *columns,
                               const struct date_column *column, enum calendar calendar,
                               int written)
{
    const int year = gregorian(column, calendar, written);
    const int ahead = year - columns->this_year;

    if (column->rules.last_day ? is_buddhist(columns, column, year)
                               : ahead > 100 || (ahead > 15 && ahead <= NEPALI_LEAD + 5))
        return ODD;
    /* Among Buddhist dates, 25/01/20 is more likely in 2020 than in 2520. */
    if (calendar == CALENDAR_BUDDHIST && written <= columns->this_year % 100 + 5)
        return ODD;
    if (year < 1900 || (written < 100 && (ahead <= -40 || ahead > 20)))
        return ODD_IF_COMMON;
    if (!column->rules.last_day)
        return ahead > 1 ? ODD_IF_COMMON : USUAL;
    return (ahead >= NEPALI_LEAD - 12 && ahead <= NEPALI_LEAD + 5) ||
                   abs(ahead - HEBREW_LEAD) <= 50
               ? ODD_IF_COMMON
               : USUAL;
}

/* Return the most common implausible year as written, or -1 if the years are plausible.
 * Set `out_is_rare` if only some rows are in doubt, and not the column's calendar. */
static int find_odd_year(const struct date_columns *columns, const struct date_column *column,
                         bool *out_is_rare)
{
    uint64_t counts[ODD + 1] = { 0 };
    int found = -1;

    for (int year = column->year_min; year <= column->year_max; year++) {
        enum oddness oddness;

        if (column->years[year] == 0)
            continue;
        oddness = oddness_of(columns, column, column->rules.calendar, year);
        counts[oddness] += column->years[year];
        if (oddness != USUAL && (found < 0 || column->years[year] >= column->years[found]))
            found = year;
    }
    *out_is_rare = counts[USUAL] * 2 >= column->dated;
    return counts[ODD] > 0 || counts[ODD_IF_COMMON] * 2 > column->dated ? found : -1;
}

static void ask_calendar(const struct date_columns *columns, const struct date_column *column,
                         int written)
{
    struct questions *questions = columns->reading->questions;
    const struct slice name = date_counts_name(columns, column);

    questions_add(questions, "unlikely-year", name,
                  "Column \"%.*s\" has dates in the year %d, which is unlikely. The import "
                  "cannot convert Nepali, lunar Hijri or Hebrew dates: convert those in the "
                  "file, or keep the column as text. Which calendar does the column use?",
                  READING_TEXT(name),
                  written < 100 ? gregorian(column, column->rules.calendar, written) : written);
    questions_sample(questions, date_sample_text(&column->highest));
    questions_sample(questions, date_sample_text(&column->lowest));
    for (enum calendar other = CALENDAR_GREGORIAN; other < CALENDAR_ETHIOPIAN; other++)
        if (other != column->rules.calendar &&
            (other != CALENDAR_MINGUO || written >= 100 || date_counts_year_first(columns)) &&
            oddness_of(columns, column, other, written) == USUAL)
            offer_calendar(columns, other);
    offer_text(columns, column);
    questions_choice_accept(questions,
                            gregorian(column, column->rules.calendar, written) < 1900
                                ? N_("Go on, and reject the rows with years before 1900")
                                : N_("The dates are right as they are"));
}

static bool has_month_13(const struct date_column *column)
{
    return (column->month_13 && column->dated > 1) ||
           (column->maybe_month_13 > 0 && column->looks[DATE_DAY_FIRST] > 0 &&
            column->maybe_month_13 == column->looks[DATE_MONTH_FIRST]);
}

/* Ethiopian years look like Gregorian ones, but none of them is recent. */
static void check_ethiopian(const struct date_columns *columns)
{
    struct questions *questions = columns->reading->questions;
    const bool hinted =
        columns->ethiopian_rows * 2 > columns->rows || columns->ethiopian_header;
    const struct date_column *found = NULL;

    for (size_t i = 0; i < columns->count; i++) {
        const struct date_column *column = &columns->column[i];

        if (found == NULL && date_of_membership(date_counts_holds(columns, column->at)) &&
            column->dated > 0 && (hinted || has_month_13(column)) &&
            gregorian(column, CALENDAR_GREGORIAN, column->year_max) <=
                columns->this_year - ETHIOPIAN_LAG + (column->rules.last_day ? 3 : 0))
            found = column;
    }
    if (found == NULL)
        return;
    questions_add(questions, "which-calendar", date_counts_name(columns, found),
                  "The list seems to come from Ethiopia, and column \"%.*s\" has no recent "
                  "year. Which calendar does the list use?",
                  READING_TEXT(date_counts_name(columns, found)));
    questions_sample(questions, date_sample_text(&found->highest));
    offer_calendar(columns, CALENDAR_ETHIOPIAN);
    offer_calendar(columns, CALENDAR_GREGORIAN);
    offer_text(columns, found);
}

/* A map that says Ethiopian would move the dates of a Gregorian list by seven years.
 * Return whether a question was added. */
static bool check_not_gregorian(const struct date_columns *columns)
{
    const struct reading *reading = columns->reading;

    for (size_t i = 0; i < columns->count; i++) {
        const struct date_column *column = &columns->column[i];
        uint64_t recent = 0;

        for (int ahead = column->rules.last_day ? -1 : 2 - ETHIOPIAN_LAG;
             ahead <= ETHIOPIAN_LAG; ahead++)
            recent += column->years[columns->this_year + ahead];
        if (recent == 0 || !date_of_membership(date_counts_holds(columns, column->at)) ||
            questions_accepted(reading->questions, reading->map, "which-calendar"))
            continue;
        questions_add(reading->questions, "which-calendar", date_counts_name(columns, column),
                      "An earlier answer says that the dates are Ethiopian, but then column "
                      "\"%.*s\" has dates far in the future. Which calendar does the list use?",
                      READING_TEXT(date_counts_name(columns, column)));
        questions_sample(reading->questions, date_sample_text(&column->highest));
        offer_calendar(columns, CALENDAR_GREGORIAN);
        questions_choice_accept(reading->questions, N_("The dates are Ethiopian"));
        return true;
    }
    return false;
}

/* Persian years with two digits look like Gregorian ones around 2000. */
static void check_persian(const struct date_columns *columns)
{
    struct questions *questions = columns->reading->questions;

    for (size_t i = 0; i < columns->count && columns->persian_rows * 2 > columns->rows; i++) {
        const struct date_column *column = &columns->column[i];

        if (!date_of_membership(date_counts_holds(columns, column->at)) ||
            column->rules.order != DATES_YEAR_FIRST || column->dated == 0 ||
            column->year_min >= 100)
            continue;
        questions_add(questions, "which-calendar", date_counts_name(columns, column),
                      "Column \"%.*s\" has years with two digits, which may be Persian. Which "
                      "calendar does the list use?",
                      READING_TEXT(date_counts_name(columns, column)));
        questions_sample(questions, date_sample_text(&column->lowest));
        offer_calendar(columns, CALENDAR_PERSIAN);
        offer_calendar(columns, CALENDAR_GREGORIAN);
        offer_text(columns, column);
        return;
    }
}

/* Ask again if a date cannot exist in the calendar that was given for an earlier file. */
static void check_remembered(const struct date_columns *columns, enum calendar calendar)
{
    const struct reading *reading = columns->reading;
    const bool ethiopian = calendar == CALENDAR_ETHIOPIAN;

    for (size_t i = 0; i < columns->count; i++) {
        const struct date_column *column = &columns->column[i];
        const struct slice name = date_counts_name(columns, column);

        if (!date_of_membership(date_counts_holds(columns, column->at)))
            continue;
        if (!ethiopian && has_month_13(column)) {
            check_ethiopian(columns);
            return;
        }
        if (!ethiopian || column->of_day_31.size == 0 ||
            questions_accepted(reading->questions, reading->map, "which-calendar"))
            continue;
        questions_add(
            reading->questions, "which-calendar", name,
            "An earlier answer says that the dates are Ethiopian, but column \"%.*s\" "
            "has a day 31, which no Ethiopian month has. Which calendar does the list "
            "use?",
            READING_TEXT(name));
        questions_sample(reading->questions, date_sample_text(&column->of_day_31));
        offer_calendar(columns, CALENDAR_GREGORIAN);
        questions_choice_accept(reading->questions, N_("The dates are Ethiopian"));
        return;
    }
}

/* Show what a remembered calendar does to a date, since the file may not reveal its own. */
static void note_remembered(const struct date_columns *columns, enum calendar calendar)
{
    for (size_t i = 0; i < columns->count; i++) {
        const struct date_column *column = &columns->column[i];
        const struct slice text = date_sample_text(&column->lowest);
        struct date_rules rules = column->rules;
        char date[DATE_TEXT_SIZE];
        int32_t days;

        rules.calendar = calendar;
        if (column->dated == 0 || !date_of_membership(date_counts_holds(columns, column->at)) ||
            calendar_year(calendar, column->year_min, rules.year_max).calendar ==
                CALENDAR_GREGORIAN ||
            !(date_days(text, &rules, &days) || date_period(text, &rules, &days)))
            continue;
        notices_add(columns->reading->notices, 0, NULL, "calendar-remembered",
                    "%.*s is read as %s, because an earlier answer chose another calendar than "
                    "the Gregorian one",
                    READING_TEXT(text), date_format(days, date));
        return;
    }
}

enum calendar date_years_calendar(const struct date_columns *columns)
{
    const struct reading *reading = columns->reading;
    const struct slice given = map_setting(reading->map, "calendar");
    enum calendar calendar = CALENDAR_GREGORIAN;

    if (reading->exported || calendar_of(given, &calendar)) {
        const bool asked = calendar == CALENDAR_ETHIOPIAN && check_not_gregorian(columns);

        if (!asked && !reading->exported && map_is_remembered(reading->map, "calendar")) {
            check_remembered(columns, calendar);
            note_remembered(columns, calendar);
        }
        return calendar;
    }
    if (given.size > 0) {
        questions_add(reading->questions, "which-calendar", SLICE_NONE,
                      "An answer names the calendar \"%.*s\", which the import cannot convert. "
                      "Convert such dates in the file. Which calendar does the list use?",
                      READING_TEXT(given));
        for (enum calendar other = CALENDAR_GREGORIAN; other < CALENDAR_COUNT; other++)
            offer_calendar(columns, other);
        return calendar;
    }
    for (size_t i = 0; i < columns->count; i++)
        if (date_of_membership(date_counts_holds(columns, columns->column[i].at)) &&
            is_mostly_buddhist(columns, &columns->column[i])) {
            notices_add(reading->notices, 0, NULL, "calendar-read",
                        "dates such as %.*s are read in the Buddhist calendar, in which 2567 "
                        "is 2024",
                        READING_TEXT(date_sample_text(&columns->column[i].highest)));
            return CALENDAR_BUDDHIST;
        }
    check_ethiopian(columns);
    check_persian(columns);
    return calendar;
}

/* --- plausibility ------------------------------------------------------------------------- */

/* An end date in 99 with no others near it is more likely "never" than 1999. */
static void check_year_99(const struct date_columns *columns, struct date_column *column)
{
    const struct reading *reading = columns->reading;
    const struct slice name = date_counts_name(columns, column);
    const struct slice sample = date_sample_text(&column->of_year_99);

    if (!column->rules.last_day || column->years[99] == 0 || column->years[98] > 0 ||
        column->years[0] > 0 || column->rules.calendar != CALENDAR_GREGORIAN ||
        questions_accepted(reading->questions, reading->map, "year-99"))
        return;
    questions_add(reading->questions, "year-99", name,
                  "Column \"%.*s\" has the date %.*s. Did such a membership end in 1999?",
                  READING_TEXT(name), READING_TEXT(sample));
    questions_sample(reading->questions, sample);
    questions_choice(reading->questions, "empty", sample, "No, it has no end");
    questions_choice_accept(reading->questions, N_("Yes, it ended in 1999"));
    if ((column->holds_99 = reading->questions->established))
        questions_only_rejects(reading->questions);
}

void date_years_check(const struct date_columns *columns, struct date_column *column)
{
    const struct reading *reading = columns->reading;
    const struct slice name = date_counts_name(columns, column);
    bool is_rare;
    int year;

    if (column->unreadable > column->dated) {
        questions_add(
            reading->questions, "unreadable-dates", name,
            vocabulary_within("other_month", date_sample_text(&column->of_look[DATE_NONE]))
                ? N_("Column \"%.*s\" has dates in a calendar that the import cannot convert. "
                     "To "
                     "import them as dates, write them in the file as Gregorian dates like "
                     "2024-03-14. Keep the column as text instead?")
                : N_("Column \"%.*s\" has dates with words that the import does not know. "
                     "They may be in another language or calendar. To import them as dates, "
                     "write them in the file like 2024-03-14. Keep the column as text "
                     "instead?"),
            READING_TEXT(name));
        questions_sample(reading->questions, date_sample_text(&column->of_look[DATE_NONE]));
        offer_text(columns, column);
        if (column->unreadable < 2 || column->dated > 0)
            questions_only_rejects(reading->questions);
    }
    if ((year = find_odd_year(columns, column, &is_rare)) >= 0 &&
        !questions_accepted(reading->questions, reading->map, "unlikely-year")) {
        ask_calendar(columns, column, year);
        if ((column->holds_odd = is_rare && reading->questions->established))
            questions_only_rejects(reading->questions);
    }
    check_year_99(columns, column);
}

bool date_years_doubt_row(const struct date_columns *columns, const struct csv_row *row)
{
    for (size_t i = 0; i < columns->count; i++) {
        const struct date_column *column = &columns->column[i];

        if (!column->holds_odd && !column->holds_99)
            continue;
        const int year = date_counts_year(columns, columns_cell(row, column->at));

        if (column->holds_99 && year == 99)
            return true;
        if (column->holds_odd && year >= 0 &&
            oddness_of(columns, column, column->rules.calendar, year) == ODD)
            return true;
    }
    return false;
}

bool date_years_reach_today(const struct date_columns *columns, size_t at)
{
    for (size_t i = 0; i < columns->count; i++) {
        const struct date_column *column = &columns->column[i];

        for (int year = column->year_min; column->at == at && year <= column->year_max; year++)
            if (column->years[year] > 0 &&
                gregorian(column, column->rules.calendar, year) +
                        !calendar_has_usual_months(column->rules.calendar) >=
                    columns->this_year)
                return true;
        if (column->at == at && column->dated > 0)
            return false;
    }
    return columns->reading->values[at].count > 0; /* such as serial numbers */
}
