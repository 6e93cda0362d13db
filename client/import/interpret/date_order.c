/* SPDX-License-Identifier: MPL-2.0 */
/* date_order.c - Weigh the dates that reveal an order against each other. */
#include "client/import/interpret/date_order.h"

#include "client/base/language.h"
#include "client/import/interpret/columns.h"

#define PERSIAN_LAG 621 /* years behind the Gregorian calendar */

static void offer_orders(struct questions *questions)
{
    questions_choice(questions, "dates", slice_of_text("dmy"), "The day comes first");
    questions_choice(questions, "dates", slice_of_text("mdy"), "The month comes first");
}

/* Check whether the short dates are impossible or much older if the year comes last. */
static bool speak_for_year_first(const struct short_dates *dates)
{
    return dates->odd_year_last > 0 ||
           (dates->years_gained >= 24 && dates->years_gained >= 8 * (int64_t)dates->count);
}

/* Check whether the short dates are at least as plausible with the year first.  Years cluster
 * near the present, while days spread over the month. */
static bool may_be_year_first(const struct date_columns *columns,
                              const struct date_column *column)
{
    const struct short_dates *dates = &column->short_dates;

    if (dates->count == 0 || dates->not_year_first * 10 > dates->count)
        return false;
    return speak_for_year_first(dates) || columns->east_asian_rows * 2 > columns->rows ||
           (columns->persian_rows * 2 > columns->rows &&
            dates->first_max <= (columns->this_year - PERSIAN_LAG + 3) % 100) ||
           (dates->count >= 3 && dates->first_max + 3 >= columns->this_year % 100 &&
            (dates->first_max - dates->first_min) * 2 < dates->last_max - dates->last_min);
}

/* Return the first column that suggests the year first, unless another one rules that out. */
static const struct date_column *find_year_first(const struct date_columns *columns)
{
    const struct date_column *found = NULL;

    for (size_t i = 0; i < columns->count; i++) {
        const struct date_column *column = &columns->column[i];

        if (!date_of_membership(date_counts_holds(columns, column->at)))
            continue;
        if (column->short_dates.not_year_first * 2 > column->short_dates.count)
            return NULL;
        if (found == NULL && may_be_year_first(columns, column))
            found = column;
    }
    return found;
}

static void ask_year_first(struct date_columns *columns, const struct date_column *column)
{
    struct questions *questions = columns->reading->questions;
    const struct slice name = date_counts_name(columns, column);
    const struct slice sample = date_sample_text(&column->short_dates.sample);

    columns->order_asked = true;
    questions_add(questions, "date-order", name,
                  "Column \"%.*s\" has dates such as %.*s, which may begin or end with the "
                  "year. Which number comes first?",
                  READING_TEXT(name), READING_TEXT(sample));
    questions_sample(questions, sample);
    questions_choice(questions, "dates", slice_of_text("ymd"), "The year comes first");
    offer_orders(questions);
}

static void ask_order(struct date_columns *columns, const struct date_column *column)
{
    struct questions *questions = columns->reading->questions;
    const struct slice name = date_counts_name(columns, column);
    enum date_look look = DATE_OPEN;

    if (columns->order_asked)
        return;
    columns->order_asked = true;
    while (column->of_look[look].size == 0)
        look--;
    questions_add(questions, "date-order", name,
                  "Column \"%.*s\" has dates such as %.*s, and the file does not settle their "
                  "order. Does the day or the month come first?",
                  READING_TEXT(name), READING_TEXT(date_sample_text(&column->of_look[look])));
    for (look = DATE_OPEN; look >= DATE_DAY_FIRST; look--)
        questions_sample(questions, date_sample_text(&column->of_look[look]));
    offer_orders(questions);
    if (column->short_dates.count == column->dated && column->short_dates.not_year_first == 0)
        questions_choice(questions, "dates", slice_of_text("ymd"), "The year comes first");
}

/* Decide the order of day and month from this column's dates, or else from another column. */
static void decide_order(struct date_columns *columns, struct date_column *column)
{
    const char *field = header_holds_name(date_counts_holds(columns, column->at));
    const bool usual = columns->usual == DATES_DAY_FIRST || columns->usual == DATES_MONTH_FIRST;
    uint64_t day = column->looks[DATE_DAY_FIRST];
    uint64_t month = column->looks[DATE_MONTH_FIRST];
    const bool matters = day + month + column->looks[DATE_OPEN] > 0;

    column->rules.dots_follow_order =
        column->dotted[DATE_MONTH_FIRST] > 0 && column->dotted[DATE_DAY_FIRST] == 0;
    if (column->rules.order != DATES_UNDECIDED ||
        (!matters && !column->rules.dots_follow_order))
        return;
    for (size_t i = 0; i < columns->count && matters && day + month == 0; i++) {
        day = columns->column[i].looks[DATE_DAY_FIRST];
        month = columns->column[i].looks[DATE_MONTH_FIRST];
    }
    if ((day == 0) != (month == 0)) {
        column->rules.order = day > 0 ? DATES_DAY_FIRST : DATES_MONTH_FIRST;
        if (column->looks[DATE_OPEN] > 0 &&
            date_of_membership(date_counts_holds(columns, column->at)))
            notices_add(
                columns->reading->notices, 0, field, "dates-decided",
                "%.*s: %.*s is read with the %s first, like the other dates in the file",
                READING_TEXT(columns_cell(columns->reading->header, column->at)),
                READING_TEXT(date_sample_text(&column->of_look[DATE_OPEN])),
                day > 0 ? _("day") : _("month"));
    } else if (usual)
        column->rules.order = columns->usual;
    else if (date_of_membership(date_counts_holds(columns, column->at)))
        ask_order(columns, column);
}

/* Return a date that speaks against the map's order, or NULL. */
static const struct date_sample *find_objection(const struct date_columns *columns,
                                                const struct date_column *column,
                                                const struct date_column *year_first)
{
    const struct short_dates *dates = &column->short_dates;
    const bool day_first = columns->usual == DATES_DAY_FIRST;
    const enum date_look own = day_first ? DATE_DAY_FIRST : DATE_MONTH_FIRST;
    const enum date_look other = day_first ? DATE_MONTH_FIRST : DATE_DAY_FIRST;

    if (columns->usual == DATES_YEAR_FIRST)
        return year_first == NULL && (dates->not_year_first * 10 > dates->count ||
                                      (dates->years_gained < 0 && dates->last_max > 12))
                   ? &dates->sample
                   : NULL;
    if (column == year_first && speak_for_year_first(dates))
        return &dates->sample;
    /* If all dates have the other order, decide_order() follows them. */
    return column->looks[own] > 0 && column->looks[other] > column->looks[own]
               ? &column->of_look[other]
               : NULL;
}

/* Ask again if the order was given for an earlier file, and this file speaks against it. */
static void check_remembered(struct date_columns *columns, const struct date_column *year_first)
{
    const struct reading *reading = columns->reading;

    for (size_t i = 0; i < columns->count; i++) {
        const struct date_column *column = &columns->column[i];
        const struct date_sample *sample = find_objection(columns, column, year_first);
        const struct slice name = date_counts_name(columns, column);

        if (sample == NULL || !date_of_membership(date_counts_holds(columns, column->at)) ||
            questions_accepted(reading->questions, reading->map, "date-order"))
            continue;
        columns->order_asked = true;
        questions_add(reading->questions, "date-order", name,
                      "Column \"%.*s\" has dates such as %.*s, which suggest another order "
                      "than an earlier answer gave. Which number comes first?",
                      READING_TEXT(name), READING_TEXT(date_sample_text(sample)));
        questions_sample(reading->questions, date_sample_text(sample));
        if (column == year_first)
            questions_choice(reading->questions, "dates", slice_of_text("ymd"),
                             "The year comes first");
        offer_orders(reading->questions);
        questions_choice_accept(reading->questions, N_("The earlier answer is right"));
        return;
    }
}

bool date_order_decide(struct date_columns *columns)
{
    const struct date_column *year_first = find_year_first(columns);

    if (year_first != NULL && columns->given == DATES_UNDECIDED &&
        columns->usual == DATES_UNDECIDED)
        ask_year_first(columns, year_first);
    if (columns->given == DATES_UNDECIDED && map_is_remembered(columns->reading->map, "dates"))
        check_remembered(columns, year_first);
    for (size_t i = 0; i < columns->count; i++) {
        struct date_column *column = &columns->column[i];

        decide_order(columns, column);
        if (column->rules.order == DATES_UNDECIDED && date_counts_year_first(columns))
            column->rules.order = DATES_YEAR_FIRST;
    }
    return year_first == NULL || !columns->order_asked;
}
