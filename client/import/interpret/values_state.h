/* SPDX-License-Identifier: MPL-2.0 */
/* values_state.h - Define the state behind values.h.
 *
 * values.c fills it in when the file is first read, and values_row.c converts the rows. */
#ifndef CHAPTERCTL_VALUES_STATE_H
#define CHAPTERCTL_VALUES_STATE_H

#include "client/import/interpret/cell.h"
#include "client/import/interpret/remarks.h"
#include "client/import/interpret/row_status.h"
#include "client/import/interpret/values.h"
#include "client/import/memo.h"
#include "proto/base/date.h"

/* A cache for converted cells that repeat, such as countries and end dates. */
#define KEPT_SIZE 24
#define KEPT_BITS 10
struct kept {
    uint16_t column;
    uint8_t cell_size;
    uint8_t value_size;
    uint8_t cell[KEPT_SIZE];
    uint8_t value[KEPT_SIZE];
};

struct values {
    const struct csv_row *header;
    const struct column_map *map;
    struct notices *notices;
    struct questions *questions;
    struct survey survey;
    struct stray_rows rows;
    uint64_t row_count;
    struct layout layout;
    struct cell_rules rules; /* common to all columns */
    struct reading reading;
    struct date_columns *dates;
    struct status_columns status_columns;
    struct remarks remarks;
    const struct csv_row *file_row; /* the current row, before it was converted */
    struct row_status row_status;   /* of the current row */
    struct distinct asked_countries;
    uint64_t told;     /* notices were added up to this line */
    bool telling;      /* add notices for the current row */
    enum stray stray;  /* the type of the current row */
    bool said[26][26]; /* country codes that already have a notice */
    /* A column in which no cell needed converting is passed through in later passes. */
    bool converted[CSV_COLUMNS_MAX];
    bool rewritten[CSV_COLUMNS_MAX]; /* converted, or made from other cells */
    bool wants_status;
    bool all_seen; /* `converted` and `rewritten` cover every row */
    struct memo unchanged;
    struct kept kept[1 << KEPT_BITS];
    struct distinct distinct[CSV_COLUMNS_MAX];
    struct csv_row canonical_header;
    struct csv_row without_secrets;
    struct csv_row row;
    char typed_end[DATE_TEXT_SIZE]; /* see values_renew_typed() */
    size_t texts_size;
    uint8_t texts[2 * CSV_ROW_SIZE_MAX]; /* a value may be slightly longer than its cell */
};

#endif
