/* SPDX-License-Identifier: MPL-2.0 */
/* cells.h - Hold the CSV reader's state and collect the cells of the current row.
 *
 * This header is internal to the reader.  Only reader.c, header.c and broken.c use it. */
#ifndef CHAPTERCTL_CELLS_H
#define CHAPTERCTL_CELLS_H

#include <csv.h>

#include "client/csv/lines.h"

struct csv_reader {
    csv_is_name *is_name;
    const void *context; /* for is_name */
    bool headerless;
    char separator;
    bool numbered;
    uint64_t begin;       /* offset of the text, after any byte order mark and "sep=" line */
    bool names_separator; /* there is such a line, which Excel does not show */
    uint64_t
        header_at; /* offset and line of the header, or of the first row if there is none */
    uint64_t header_line;
    uint64_t rows_at;
    uint64_t rows_line;

    struct csv_lines lines;

    struct csv_parser parser;
    bool parsing;
    struct csv_row row;
    uint8_t cells[CSV_ROW_SIZE_MAX];
    size_t cells_size;
    bool row_ended;
    bool ascii; /* the row is known to be ASCII */
    uint64_t row_offset;
    uint64_t row_line;     /* as counted here, even if the row carries its own number */
    uint64_t extra_lines;  /* that began no row, since the last csv_reader_rewind_titles() */
    uint64_t source_line;  /* row_line with the extra lines before it */
    uint64_t suspect_from; /* a broken row, to which the lines up to an offset may belong */
    uint64_t suspect_end;
    uint64_t sought; /* by the last csv_reader_find(); 0 if the next one must start afresh */

    struct csv_row header;
    uint8_t header_cells[CSV_ROW_SIZE_MAX];
};

/* Reset the parser for a new row. */
enum status csv_cells_begin(struct csv_reader *reader) MUST_CHECK;
void csv_cells_end(struct csv_reader *reader);
void csv_cells_take(struct csv_reader *reader, const void *data, size_t size);
/* Mark the row as broken.  If it is already broken, keep the first reason. */
void csv_cells_mark_broken(struct csv_row *row, const char *reason);

#endif
