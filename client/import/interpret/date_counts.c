/* SPDX-License-Identifier: MPL-2.0 */
/* date_counts.c - Count the dates of each column, and the signs of other calendars. */
#include "client/import/interpret/date_counts.h"

#include <stdlib.h>
#include <string.h>
#include <unictype.h>
#include <unistr.h>

#include "client/import/interpret/columns.h"
#include "client/import/languages/vocabulary.h"
#include "proto/base/date.h"

#define COLUMNS_MAX 16 /* further date columns follow the order of these */
#define SAMPLED_ROWS 200

struct slice date_sample_text(const struct date_sample *sample)
{
    return slice_of(sample->text, sample->size);
}

static void take(struct date_sample *sample, struct slice text)
{
    sample->size = text.size;
    memcpy(sample->text, text.data, text.size);
}

bool date_of_membership(enum column_holds holds)
{
    return holds == HOLDS_PAID_ON || holds == HOLDS_JOINED || holds == HOLDS_EXPIRES ||
           holds == HOLDS_LEFT_ON;
}

static bool is_date(enum column_holds holds)
{
    return date_of_membership(holds) || holds == HOLDS_TERM_START || holds == HOLDS_RECORDED;
}

/* Check whether the column holds dates, or may do so once its cells are known. */
static bool is_counted(const struct reading *reading, size_t at)
{
    const struct survey_column *column = &reading->survey->column[at];
    struct header_meaning meanings[VOCABULARY_MEANINGS_MAX];
    const size_t count =
        column->chosen ? 0 : header_meanings(columns_cell(reading->header, at), meanings);

    for (size_t i = 0; i < count; i++)
        if (date_of_membership(meanings[i].holds))
            return true;
    return is_date(column->holds == HOLDS_OWN ? column->spare : column->holds);
}

enum column_holds date_counts_holds(const struct date_columns *columns, size_t at)
{
    return columns->reading->survey->column[at].holds;
}

struct date_rules date_counts_rules(const struct date_columns *columns, size_t at)
{
    const enum column_holds holds = date_counts_holds(columns, at);
    const int ahead = holds == HOLDS_EXPIRES ? 50 : holds == HOLDS_LEFT_ON ? 10 : 1;

    return (struct date_rules){ .order = columns->given,
                                .year_max = columns->this_year + ahead,
                                .year_ends =
                                    holds == HOLDS_EXPIRES ? columns->reading->year_ends : 0,
                                .last_day = holds == HOLDS_EXPIRES || holds == HOLDS_LEFT_ON };
}

struct date_columns *date_counts_new(const struct reading *reading, enum date_order given)
{
    struct date_columns *columns =
        calloc(1, sizeof *columns + COLUMNS_MAX * sizeof columns->column[0]);

    if (columns == NULL)
        return NULL;
    columns->reading = reading;
    columns->given = given;
    columns->usual = reading->map == NULL ? DATES_UNDECIDED : reading->map->dates;
    columns->this_year = date_month(reading->today) / 12;
    for (int pass = 0; pass < 2; pass++) /* the columns that become fields come first */
        for (size_t i = 0; i < reading->survey->count && columns->count < COLUMNS_MAX; i++)
            if (is_counted(reading, i) &&
                date_of_membership(date_counts_holds(columns, i)) == (pass == 0))
                columns->column[columns->count++].at = i;
    for (size_t i = 0; i < columns->count; i++)
        (void)claims_label(reading->survey, columns->column[i].at, columns->column[i].label);
    return columns;
}

void date_counts_free(struct date_columns *columns)
{
    free(columns);
}

struct slice date_counts_name(const struct date_columns *columns,
                              const struct date_column *column)
{
    const struct slice header = columns_cell(columns->reading->header, column->at);

    return header.size > 0 ? header : slice_of_text(column->label);
}

/* --- counting ----------------------------------------------------------------------------- */

static void widen(int value, bool first, int *min, int *max)
{
    *min = first || value < *min ? value : *min;
    *max = first || value > *max ? value : *max;
}

static void count_short(const struct date_columns *columns, struct date_column *column,
                        const struct date_parts *parts, struct slice text)
{
    struct short_dates *dates = &column->short_dates;
    const int first = parts->number[0].value;
    const int last = parts->number[2].value;
    const int latest = columns->this_year % 100 +
                       (date_counts_holds(columns, column->at) == HOLDS_EXPIRES ? 3 : 1);

    if (dates->count++ == 0)
        take(&dates->sample, text);
    dates->not_year_first += parts->number[0].digits != 2 || parts->number[1].value > 12 ||
                             last == 0 || last > 31 || (first > latest && first < 50);
    dates->odd_year_last += first > 31 || last > latest || parts->number[2].digits == 1;
    dates->years_gained += first - last;
    widen(first, dates->count == 1, &dates->first_min, &dates->first_max);
    widen(last, dates->count == 1, &dates->last_min, &dates->last_max);
}

static bool has_digit(struct slice text)
{
    ucs4_t character;

    for (size_t at = 0; at < text.size;) {
        at += (size_t)u8_mbtouc(&character, text.data + at, text.size - at);
        if (uc_decimal_value(character) >= 0)
            return true;
    }
    return false;
}

bool date_counts_year_first(const struct date_columns *columns)
{
    return (columns->given != DATES_UNDECIDED ? columns->given : columns->usual) ==
           DATES_YEAR_FIRST;
}

static bool is_blank(const struct date_columns *columns, struct slice text)
{
    if (text.size == 0 || text.size > DATE_WRITTEN_MAX || date_is_null(text))
        return true;
    const char *given = map_meaning_in(columns->reading->map, text, MAP_KIND);

    return given != NULL && strcmp(given, "empty") == 0;
}

static bool is_short(const struct date_parts *parts)
{
    return parts->count == 3 && !parts->year_first && parts->number[2].digits <= 2;
}

static int year_of(const struct date_parts *parts)
{
    const bool has_year = date_parts_complete(parts) || date_parts_year(parts).digits >= 3;

    return has_year ? date_parts_year(parts).value : -1;
}

int date_counts_year(const struct date_columns *columns, struct slice text)
{
    struct date_parts parts;

    if (is_blank(columns, text) || !date_parts_split(text, &parts) || parts.count == 0)
        return -1;
    if (is_short(&parts))
        parts.year_first = date_counts_year_first(columns);
    return year_of(&parts);
}

static void count_date(const struct date_columns *columns, struct date_column *column,
                       struct slice text)
{
    struct date_parts parts;
    enum date_look look;
    int year;

    if (is_blank(columns, text))
        return;
    if (!date_parts_split(text, &parts) || parts.count == 0) {
        if (parts.unknown_word && has_digit(text) && column->unreadable++ == 0)
            take(&column->of_look[DATE_NONE], text);
        return;
    }
    if (is_short(&parts)) {
        count_short(columns, column, &parts, text);
        parts.year_first = date_counts_year_first(columns);
    }
    if ((year = year_of(&parts)) < 0)
        return;
    if (column->years[year]++ == 0 && year == 99)
        take(&column->of_year_99, text);
    if (column->dated == 0 || year < column->year_min)
        take(&column->lowest, text);
    if (column->dated == 0 || year > column->year_max)
        take(&column->highest, text);
    widen(year, column->dated++ == 0, &column->year_min, &column->year_max);
    column->month_13 |=
        parts.year_first && parts.number[1].value == 13 && parts.number[2].value <= 6;
    if (parts.count == 3 && column->of_day_31.size == 0 &&
        (parts.number[parts.year_first ? 2 : 0].value == 31 || parts.number[1].value == 31))
        take(&column->of_day_31, text);
    if (parts.count < 3 || parts.year_first)
        return;
    column->maybe_month_13 += parts.number[1].value == 13 && parts.number[0].value <= 6;
    look = date_look_at(&parts);
    (parts.dotted ? column->dotted : column->looks)[look]++;
    if (look != DATE_NONE && column->of_look[look].size == 0)
        take(&column->of_look[look], text);
}

static bool has_letter(const struct csv_row *row, ucs4_t first, ucs4_t last)
{
    for (size_t i = 0; i < row->count; i++)
        for (size_t at = 0; at < row->cells[i].size;) {
            ucs4_t character;

            at +=
                (size_t)u8_mbtouc(&character, row->cells[i].data + at, row->cells[i].size - at);
            if (character >= first && character <= last)
                return true;
        }
    return false;
}

/* Check the row's country and the calling code of its phone number. */
static bool is_from(const struct survey *survey, const struct csv_row *row, const char *code,
                    const char *calling_code)
{
    const struct slice phone = columns_cell(row, survey_find(survey, HOLDS_PHONE));
    char country[NAMES_CODE_SIZE];

    return (phone.size > 4 && memcmp(phone.data, calling_code, strlen(calling_code)) == 0) ||
           (names_country(columns_cell(row, survey_find(survey, HOLDS_COUNTRY)), country) &&
            strcmp(country, code) == 0);
}

static bool is_ethiopian(const struct survey *survey, const struct csv_row *row)
{
    static const enum column_holds telling[] = { HOLDS_CITY, HOLDS_JOINED, HOLDS_EXPIRES };

    for (size_t i = 0; i < COUNT_OF(telling); i++)
        if (vocabulary_within("ethiopia", columns_cell(row, survey_find(survey, telling[i]))))
            return true;
    return has_letter(row, 0x1200, 0x137f) || is_from(survey, row, "ET", "+251");
}

/* Besides the digits, U+06CC and U+06A9 tell Persian from Arabic. */
static bool is_persian(const struct survey *survey, const struct csv_row *row)
{
    return has_letter(row, 0x6f0, 0x6f9) || has_letter(row, 0x6cc, 0x6cc) ||
           has_letter(row, 0x6a9, 0x6a9) || is_from(survey, row, "IR", "+98");
}

/* Count the row if its membership ends before it begins, whichever way the dates are read. */
static void count_term(struct date_columns *columns, const struct csv_row *row)
{
    const size_t joined = survey_find(columns->reading->survey, HOLDS_JOINED);
    const size_t expires = survey_find(columns->reading->survey, HOLDS_EXPIRES);
    bool reversed = true;
    bool read = false;

    /* A weak join date, such as when a record was created, may well be after the end. */
    if (joined == COLUMN_NONE || expires == COLUMN_NONE ||
        columns->reading->survey->column[joined].weak ||
        date_is_null(columns_cell(row, expires)))
        return;
    for (int order = DATES_DAY_FIRST; order <= DATES_YEAR_FIRST; order++) {
        struct date_rules rules[] = { date_counts_rules(columns, joined),
                                      date_counts_rules(columns, expires) };
        int32_t begin;
        int32_t end;

        rules[0].order = rules[1].order = (enum date_order)order;
        rules[0].year_max = rules[1].year_max;
        if (date_days(columns_cell(row, joined), &rules[0], &begin) &&
            date_days(columns_cell(row, expires), &rules[1], &end)) {
            read = true;
            reversed &= end < begin && begin - end < 400 * 365; /* not two calendars */
        }
    }
    columns->terms += read;
    columns->reversed_terms += read && reversed;
}

void date_counts_look(struct date_columns *columns, const struct csv_row *row)
{
    for (size_t i = 0; i < columns->count; i++)
        count_date(columns, &columns->column[i], columns_cell(row, columns->column[i].at));
    if (columns->count == 0 || columns->rows == SAMPLED_ROWS)
        return;
    if (columns->rows++ == 0)
        columns->ethiopian_header = has_letter(columns->reading->header, 0x1200, 0x137f);
    columns->ethiopian_rows += is_ethiopian(columns->reading->survey, row);
    columns->persian_rows += is_persian(columns->reading->survey, row);
    columns->east_asian_rows += has_letter(row, 0x3040, 0xd7a3);
    count_term(columns, row);
}
