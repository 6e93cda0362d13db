/* SPDX-License-Identifier: MPL-2.0 */
/* trend.c - Print membership growth by month and year, with a chart of block characters. */
#include "client/commands/status/trend.h"
#include "client/commands/members/withheld.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "client/output/terminal.h"
#include "client/session/session.h"
#include "proto/base/date.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "proto/record.h"

#define CHART_ROWS 8
#define CHART_COLUMNS 64
#define SPARK_COLUMNS 16
#define MONTH_DAYS 28
#define YEAR_DAYS 365

/* The number of members over time, for the whole federation or for one series. */
struct line {
    const json_t *points;
    const json_t *series; /* NULL: use the totals in points */
    size_t first, last;   /* of the points to show */
};

static double figure_at(const struct line *line, size_t point, const char *key)
{
    return (uint32_t)(line->series != NULL
                          ? json_integer_value(
                                json_array_get(json_object_get(line->series, key), point))
                          : json_count(json_array_get(line->points, point), key));
}

static double value_at(const struct line *line, size_t point)
{
    return figure_at(line, point, "members");
}

/* Check whether any of the totals has that figure. */
static bool has_any(const struct line *line, const char *key)
{
    for (size_t point = line->first; point <= line->last; point++)
        if (figure_at(line, point, key) != 0)
            return true;
    return false;
}

static const char *text_at(const struct line *line, size_t point, const char *key)
{
    return json_text(json_array_get(line->points, point), key);
}

static int32_t date_at(const struct line *line, size_t point)
{
    int32_t date = 0;

    (void)date_parse(slice_of_text(text_at(line, point, "date")), &date);
    return date;
}

/* Return the last point on or before date, or the first point if there is none. */
static size_t point_of(const struct line *line, int32_t date)
{
    size_t point = line->last;

    while (point > line->first && date_at(line, point) > date)
        point--;
    return point;
}

static double highest_of(const struct line *line)
{
    double highest = 1;

    for (size_t point = line->first; point <= line->last; point++)
        highest = fmax(highest, value_at(line, point));
    return highest;
}

/* Draw one of the chart's rows, counted from the bottom.  Columns cover equal spans of time,
 * and the scale starts at 0. */
static const char *draw(const struct line *line, int columns, int row, int rows,
                        char out[3 * CHART_COLUMNS + 1])
{
    static const char *const blocks[] = { " ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█" };
    const int32_t first = date_at(line, line->first);
    const int32_t span = date_at(line, line->last) - first;
    const double highest = highest_of(line);
    char *at = out;

    for (int column = 0; column < columns; column++) {
        const double value =
            value_at(line, point_of(line, first + span * column / (columns - 1)));

        at = stpcpy(
            at, blocks[lround(fmin(8, fmax(0, ceil(value / highest * rows * 8) - row * 8)))]);
    }
    return out;
}

static void print_chart(const struct line *line)
{
    const int width = (int)terminal_width() - 12;
    const int columns = width >= 22 && width < CHART_COLUMNS ? width : CHART_COLUMNS;
    char text[3 * CHART_COLUMNS + 1];
    char first[DATE_TEXT_SIZE];
    char last[DATE_TEXT_SIZE];

    printf("%9.0f ┤%s\n", highest_of(line),
           draw(line, columns, CHART_ROWS - 1, CHART_ROWS, text));
    for (int row = CHART_ROWS - 2; row >= 0; row--)
        printf("%s%s\n", row == 0 ? "        0 ┤" : "          │",
               draw(line, columns, row, CHART_ROWS, text));
    printf("%21s%*s\n\n", date_format(date_at(line, line->first), first), columns - 10,
           date_format(date_at(line, line->last), last));
}

static void add_growth(struct table *table, const char *key, const struct line *line,
                       size_t point, int32_t days)
{
    const size_t before = point_of(line, date_at(line, point) - days);
    double percent;
    char text[32];

    if (date_at(line, point) - date_at(line, before) < days || value_at(line, before) < 1)
        return;
    percent = 100 * (value_at(line, point) / value_at(line, before) - 1);
    (void)snprintf(text, sizeof text, "%+.1f %%", fabs(percent) < 0.05 ? 0.0 : percent);
    table_cell(table, key, text);
}

static void add_figures(struct table *table, const struct line *line, size_t point)
{
    char text[32];

    /* An older chapter's tally does not give the countries of its linked members. */
    if (json_is_null(json_array_get(json_object_get(line->series, "members"), point))) {
        table_cell(table, "members", "unknown");
        return;
    }
    (void)snprintf(text, sizeof text, "%.0f", value_at(line, point));
    table_cell(table, "members", text);
    add_growth(table, "month", line, point, MONTH_DAYS);
    add_growth(table, "year", line, point, YEAR_DAYS);
}

/* Print each January 1 and every point of the last year.  With -v, print all points. */
static enum exit_code print_points(const struct options *options, const struct line *line)
{
    static const struct table_column columns[] = {
        { "DATE", "date", NULL, 0, 0 },
        { "MEMBERS", "members", NULL, COLUMN_RIGHT, 0 },
        { "IN A MONTH", "month", NULL, COLUMN_RIGHT, 0 },
        { "IN A YEAR", "year", NULL, COLUMN_RIGHT, 0 },
        { "BY", "by", NULL, 0, 0 }
    };
    CLEANUP(table_free) struct table *table = table_new(options, columns, COUNT_OF(columns));
    char by[64];

    for (size_t i = line->first; i <= line->last; i++) {
        const json_t *point = json_array_get(line->points, i);

        if (!options->verbose && date_at(line, line->last) - date_at(line, i) > YEAR_DAYS &&
            strstr(json_text(point, "date"), "-01-01") == NULL)
            continue;
        table_row_of(table, point);
        add_figures(table, line, i);
        (void)snprintf(by, sizeof by, "tallies, %lld missing", json_count(point, "missing"));
        table_cell(table, "by",
                   json_count(point, "missing") != 0 ? by : json_text(point, "source"));
    }
    return table_print(table);
}

static const char *key_of(const json_t *series)
{
    return json_is_null(json_object_get(series, "key")) ? NO_REGION : json_text(series, "key");
}

/* Sort the series by key.  The one without a region comes last. */
static json_t *sorted_series(const json_t *trend, const char *key)
{
    json_t *series = json_sorted(json_object_get(trend, key), "key", "name");
    json_t *first = json_array_get(series, 0);

    if (json_is_null(json_object_get(first, "key")) && json_array_append(series, first) == 0)
        (void)json_array_remove(series, 0);
    return series;
}

/* A region has only a name, which takes the place of the key. */
static enum exit_code print_series(const struct options *options, struct line line,
                                   const json_t *series, const char *by)
{
    const bool regions = strcmp(by, "region") == 0;
    const struct table_column columns[] = {
        { table_title_by(by), "key", NULL, 0, 0 },
        { "MEMBERS", "members", NULL, COLUMN_RIGHT, 0 },
        { "IN A MONTH", "month", NULL, COLUMN_RIGHT, 2 },
        { "IN A YEAR", "year", NULL, COLUMN_RIGHT, 0 },
        { "MONTHS TO DOUBLE", "doubling_months", NULL, COLUMN_RIGHT, 1 },
        { "TREND", "line", NULL, 0, 3 },
        { "NAME", "name", NULL, COLUMN_SHRINKS | COLUMN_SECOND | COLUMN_IF_USED, 0 }
    };
    CLEANUP(table_free)
    struct table *table = table_new_for(options, columns, COUNT_OF(columns) - regions, series);
    char text[3 * CHART_COLUMNS + 1];

    JSON_FOR_EACH (one, series) {
        line.series = one;
        table_row_of(table, line.series);
        table_cell(table, "key", *key_of(line.series) ? key_of(line.series) : "(unknown)");
        add_figures(table, &line, line.last);
        table_cell(table, "line", draw(&line, SPARK_COLUMNS, 0, 1, text));
    }
    return table_print(table);
}

/* Print a row for each point and a column for each series.  They count memberships, so
 * linked members are in them.  The members come last. */
static void print_csv(const struct line *all, const json_t *series)
{
    const bool groups = has_any(all, "groups");

    fputs("date,source,memberships", stdout);
    JSON_FOR_EACH (one, series) {
        fputc(',', stdout);
        table_print_csv_field(stdout, key_of(one));
    }
    if (groups)
        fputs(",interest_groups", stdout);
    fputs(",linked,members", stdout);
    for (size_t point = 0; point <= all->last; point++) {
        struct line line = *all;

        fputc('\n', stdout);
        table_print_csv_field(stdout, text_at(all, point, "date"));
        fputc(',', stdout);
        table_print_csv_field(stdout, text_at(all, point, "source"));
        for (size_t i = 0; i <= json_array_size(series); i++) {
            printf(",%.0f", figure_at(&line, point, "memberships"));
            line.series = json_array_get(series, i);
        }
        if (groups)
            printf(",%.0f", figure_at(all, point, "groups"));
        printf(",%.0f,%.0f", figure_at(all, point, "linked"), value_at(all, point));
    }
    fputc('\n', stdout);
}

static enum exit_code print_groups(const struct options *options, const json_t *trend,
                                   const struct line *line)
{
    json_auto_t *series = sorted_series(trend, "group_series");
    const json_t *last = json_array_get(line->points, line->last);
    enum exit_code code = EXIT_OK;

    if (json_array_size(series) != 0) {
        fputs("\nInterest groups (not in the total):\n", stdout);
        code = print_series(options, *line, series, "chapter");
    } else if (has_any(line, "groups")) {
        print_line("not included: %lld %s in interest groups on %s", json_count(last, "groups"),
                   json_plural(last, "groups", "membership", "memberships"),
                   json_text(last, "date"));
    }
    if (json_count(last, "groups_missing") != 0)
        print_line("Not every interest group's tally for %s has arrived. Such a group is shown "
                   "with its previous tally, if it has one.",
                   json_text(last, "date"));
    return code;
}

static void print_pace(const json_t *trend, const struct line *line)
{
    const json_t *series = json_array_get(json_object_get(trend, "series"), 0);

    if (json_is_null(json_array_get(json_object_get(series, "members"), line->last)))
        print_line(
            "A chapter older than 1.3.0 signed only memberships by country. --csv has them.");
    if (json_count(trend, "doubling_months") != 0)
        print_line("at the growth rate since %s, the membership doubles in %lld %s",
                   json_text(trend, "doubling_since"), json_count(trend, "doubling_months"),
                   json_plural(trend, "doubling_months", "month", "months"));
    if (json_count(json_array_get(line->points, line->last), "missing") != 0)
        print_line("Not every chapter's tally for %s has arrived. Such a chapter is shown with "
                   "its previous tally, if it has one.",
                   text_at(line, line->last, "date"));
}

static void note_withheld(const struct options *options, const json_t *trend,
                          const struct line *line)
{
    if (strcmp(text_at(line, line->first, "source"), "joined") == 0)
        withheld_note(options, trend, WITHHELD_IN_ESTIMATES);
    if (strcmp(json_text(trend, "by"), "country") == 0 &&
        strcmp(text_at(line, line->last, "source"), "tallies") == 0)
        withheld_note(options, trend, WITHHELD_IN_TALLIES);
}

enum exit_code trend_show(struct session *session, json_t *args)
{
    const struct options *options = session_options(session);
    json_auto_t *trend = NULL;
    enum exit_code code = session_request(session, "trend", args, &trend);
    json_auto_t *series = sorted_series(trend, "series");
    struct line line = { .points = json_object_get(trend, "points") };

    if (code == EXIT_OK && options->form == OUTPUT_JSON)
        print_json(stdout, trend);
    if (options->form == OUTPUT_JSON || json_array_size(line.points) == 0)
        return code;
    line.last = json_array_size(line.points) - 1;
    if (options->form == OUTPUT_CSV) {
        print_csv(&line, series);
        note_withheld(options, trend, &line);
        return EXIT_OK;
    }
    /* Estimates include only today's members, so they could never fall. */
    while (strcmp(text_at(&line, line.first, "source"), "joined") == 0)
        line.first++;
    if (line.first > line.last) {
        print_line("There is no trend yet. Members are counted on the first of each month.");
        return EXIT_OK;
    }
    if (line.last > line.first)
        print_chart(&line);
    code = json_array_size(series) != 0
               ? print_series(options, line, series, json_text(trend, "by"))
               : print_points(options, &line);
    if (code == EXIT_OK)
        code = print_groups(options, trend, &line);
    print_pace(trend, &line);
    note_withheld(options, trend, &line);
    return code;
}
