/* SPDX-License-Identifier: MPL-2.0 */
/* date_counts.h - Hold the counts of the orders and years in each date column.
 *
 * values.c passes every row to this module when the file is first read.  date_order.c and
 * date_years.c then judge the counts. */
#ifndef CHAPTERCTL_DATE_COUNTS_H
#define CHAPTERCTL_DATE_COUNTS_H

#include "client/import/interpret/claims.h"
#include "client/import/interpret/reading.h"

#define DATE_YEARS 10000

struct date_sample {
    size_t size;
    uint8_t text[DATE_WRITTEN_MAX];
};

/* The dates with three short numbers, such as 24/03/14, which may have the year first. */
struct short_dates {
    uint64_t count;
    uint64_t not_year_first;
    uint64_t odd_year_last; /* impossible or implausible if the year comes last */
    int64_t years_gained;   /* how much more recent they are if the year comes first */
    int first_min;
    int first_max;
    int last_min;
    int last_max;
    struct date_sample sample;
};

struct date_column {
    size_t at;
    char label[CLAIMS_LABEL_SIZE]; /* the column's name in a map line */
    uint64_t dated;
    uint64_t unreadable; /* a year beside an unknown word */
    uint64_t looks[DATE_OPEN + 1];
    uint64_t dotted[DATE_OPEN + 1];
    struct short_dates short_dates;
    struct date_sample of_look[DATE_OPEN + 1]; /* the first of each; DATE_NONE: unreadable */
    struct date_sample lowest;
    struct date_sample highest;
    struct date_sample of_year_99;
    struct date_sample of_day_31;
    int year_min;
    int year_max;
    bool month_13;           /* as the Ethiopian year has */
    uint64_t maybe_month_13; /* as in 05/13/2015 */
    bool holds_odd;          /* the rows with an implausible year wait for an answer */
    bool holds_99;
    struct date_rules rules;
    uint32_t years[DATE_YEARS]; /* as written */
};

struct date_columns {
    const struct reading *reading;
    enum date_order given;
    enum date_order usual; /* from the map; applies if the file does not reveal the order */
    int this_year;
    /* What the first rows show. */
    uint64_t rows;
    bool ethiopian_header;
    uint64_t ethiopian_rows;
    uint64_t persian_rows;
    uint64_t east_asian_rows;
    uint64_t terms;
    uint64_t reversed_terms;
    bool order_asked;
    size_t count;
    struct date_column column[];
};

/* Return NULL if memory runs out.  given is the order from --dates.  reading must stay valid,
 * and its survey must show what the header says about each column. */
struct date_columns *date_counts_new(const struct reading *reading, enum date_order given);
void date_counts_free(struct date_columns *columns);

void date_counts_look(struct date_columns *columns, const struct csv_row *row);

struct slice date_sample_text(const struct date_sample *sample);
/* Check whether such a column's dates bear on the membership. */
bool date_of_membership(enum column_holds holds);
enum column_holds date_counts_holds(const struct date_columns *columns, size_t at);
struct slice date_counts_name(const struct date_columns *columns,
                              const struct date_column *column);
/* Return the rules that hold before the order and the calendar are decided. */
struct date_rules date_counts_rules(const struct date_columns *columns, size_t at);
/* Return the year of a cell as it is written and counted, or -1 if it has none. */
int date_counts_year(const struct date_columns *columns, struct slice text);
/* Check whether the user has said that the year comes first. */
bool date_counts_year_first(const struct date_columns *columns);

#endif
