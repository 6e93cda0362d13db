/* SPDX-License-Identifier: MPL-2.0 */
/* reader.c - Parse the rows.
 *
 * libcsv gets one line at a time.  That gives every row a number, bounds the size of a
 * row, and lets reading continue after a broken row. */
#include "client/csv/reader.h"

#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#include "client/base/language.h"
#include "client/csv/blocks.h"
#include "client/csv/broken.h"
#include "client/csv/cells.h"
#include "client/csv/write.h"

#define PLAIN_SIZE_MAX (CSV_CELL_SIZE_MAX / 2) /* so that no cell can be too large */

_Static_assert(PLAIN_SIZE_MAX <= CSV_ROW_SIZE_MAX, "PLAIN_SIZE_MAX");
_Static_assert(sizeof(struct csv_reader) + CSV_CELL_SIZE_MAX <= CSV_MEMORY, "CSV_MEMORY");

/* --- libcsv ------------------------------------------------------------------------------- */

static void on_cell(void *data, size_t size, void *context)
{
    csv_cells_take(context, data, size);
}

static void on_row(int end, void *context)
{
    struct csv_reader *reader = context;

    (void)end;
    reader->row_ended = true;
}

/* --- rows --------------------------------------------------------------------------------- */

static bool is_blank(const struct csv_reader *reader, uint8_t byte)
{
    return byte <= ' ' && (byte == ' ' || byte == '\t') && byte != (uint8_t)reader->separator;
}

static bool piece_is_blank(const struct csv_reader *reader, const struct csv_piece *piece)
{
    for (size_t i = 0; i < piece->text_size; i++)
        if (!is_blank(reader, piece->data[i]))
            return false;
    return piece->ends_line;
}

static void begin_row(struct csv_reader *reader)
{
    reader->row.line = reader->lines.line;
    reader->row.broken[0] = '\0';
    reader->row.count = 0;
    reader->cells_size = 0;
    reader->row_ended = false;
    reader->ascii = false;
    reader->row_offset = csv_lines_offset(&reader->lines);
}

static enum status end_of_source(struct csv_reader *reader, bool begun)
{
    if (!begun)
        return NOT_FOUND;
    if (csv_fini(&reader->parser, on_cell, on_row, reader) == 0)
        return csv_cells_begin(reader);
    csv_cells_mark_broken(&reader->row,
                          N_("the row has a quotation mark that is never closed"));
    return csv_broken_resume(reader);
}

/* Check whether all quotes are pairs inside unquoted cells, as in Robert "Bob" Roy.  Simple
 * programs write that.  A single quote may be the end of a broken cell. */
static bool quotes_are_text(const struct csv_reader *reader, const struct csv_piece *piece)
{
    bool has_text = false;
    bool is_open = false;

    for (size_t i = 0; i < piece->text_size; i++) {
        const uint8_t byte = piece->data[i];
        const bool ends_cell = byte == (uint8_t)reader->separator;

        if ((ends_cell && is_open) || (byte == '"' && !has_text))
            return false;
        is_open ^= byte == '"';
        has_text = !ends_cell && (has_text || !is_blank(reader, byte));
    }
    return !is_open;
}

/* Most rows are one line without a quoted cell.  take_plain reads them in a fifth of libcsv's
 * time. */
static bool is_plain(const struct csv_reader *reader, const struct csv_piece *piece)
{
    return piece->ends_line && piece->text_size <= PLAIN_SIZE_MAX &&
           (memchr(piece->data, '"', piece->text_size) == NULL ||
            quotes_are_text(reader, piece));
}

/* The bytes before `at` are ASCII. */
static bool is_text(const uint8_t *data, size_t at, size_t size)
{
    while ((at = blocks_skip_ascii(data, at, size)) < size) {
        const size_t begin = at;

        while (at < size && data[at] >= 0x80)
            at++;
        if (u8_check(data + begin, at - begin) != NULL)
            return false;
    }
    return memchr(data, '\0', size) == NULL;
}

/* Validate and copy the whole line at once.  Only an invalid line is handled cell by cell, so
 * that the error can name the column. */
static void take_plain(struct csv_reader *reader, const struct csv_piece *piece)
{
    const size_t ascii_size = blocks_skip_ascii(piece->data, 0, piece->text_size);
    const bool whole = is_text(piece->data, ascii_size, piece->text_size);
    const uint8_t *cell =
        whole ? memcpy(reader->cells, piece->data, piece->text_size) : piece->data;
    const uint8_t *const line_end = cell + piece->text_size;
    struct csv_row *const row = &reader->row;

    reader->ascii = ascii_size == piece->text_size;
    reader->cells_size = whole ? piece->text_size : 0;
    for (;;) {
        const uint8_t *separator = memchr(cell, reader->separator, (size_t)(line_end - cell));
        const uint8_t *end = separator == NULL ? line_end : separator;

        while (cell < end && is_blank(reader, *cell))
            cell++;
        while (end > cell && is_blank(reader, end[-1]))
            end--;
        if (whole && row->count < CSV_COLUMNS_MAX)
            row->cells[row->count++] = slice_of(cell, (size_t)(end - cell));
        else
            csv_cells_take(reader, cell, (size_t)(end - cell));
        if (separator == NULL)
            return;
        cell = separator + 1;
    }
}

/* Read one row, which may be blank.  Return NOT_FOUND at the end. */
static enum status read_line_by_line(struct csv_reader *reader)
{
    bool begun = false;
    struct csv_piece piece;
    enum status status;

    begin_row(reader);
    for (;;) {
        status = csv_lines_take(&reader->lines, &piece);
        if (status == NOT_FOUND)
            return end_of_source(reader, begun);
        if (status != OK)
            return status;
        if (!begun && piece_is_blank(reader, &piece)) {
            begin_row(reader);
            continue;
        }
        if (!begun && is_plain(reader, &piece)) {
            take_plain(reader, &piece);
            return OK;
        }
        begun = true;
        if (csv_parse(&reader->parser, piece.data, piece.size, on_cell, on_row, reader) !=
            piece.size)
            return csv_broken_after_error(reader);
        if (reader->row_ended)
            return OK;
    }
}

/* Takes the number out of the first cell. */
static void take_number(struct csv_row *row)
{
    uint64_t number = 0;

    for (size_t i = 0; i < row->cells[0].size; i++)
        number = number * 10 + (row->cells[0].data[i] - (uint64_t)'0');
    row->line = number;
    row->count--;
    memmove(row->cells, row->cells + 1, row->count * sizeof row->cells[0]);
}

/* Remove the inner marks of write.h. */
static void unmark_cells(struct csv_reader *reader)
{
    struct csv_row *const row = &reader->row;

    if (memchr(reader->cells, '\'', reader->cells_size) == NULL)
        return;
    for (size_t i = 0; i < row->count; i++)
        if (row->cells[i].size > 0 &&
            memchr(row->cells[i].data, '\'', row->cells[i].size) != NULL)
            row->cells[i].size = csv_unmark(
                reader->cells + (row->cells[i].data - reader->cells), row->cells[i].size);
}

/* Let a row that has taken several lines count as one. */
static void count_as_one(struct csv_reader *reader)
{
    const uint64_t next = reader->row.line + 1;

    if (reader->lines.line > next) {
        reader->extra_lines += reader->lines.line - next;
        reader->lines.line = next;
    }
}

static enum status read_row(struct csv_reader *reader)
{
    const enum status status = read_line_by_line(reader);

    reader->row_line = reader->row.line;
    reader->source_line = reader->row.line + reader->extra_lines;
    count_as_one(reader);
    if (status == OK)
        unmark_cells(reader);
    if (status == OK && reader->numbered && reader->row.count > 0)
        take_number(&reader->row);
    return status;
}

static bool row_is_empty(const struct csv_row *row)
{
    for (size_t i = 0; i < row->count; i++)
        if (row->cells[i].size != 0)
            return false;
    return row->broken[0] == '\0';
}

enum status csv_reader_next(struct csv_reader *reader, const struct csv_row **out_row)
{
    enum status status;

    do {
        if ((status = read_row(reader)) != OK)
            return status;
    } while (row_is_empty(&reader->row));
    if (reader->row_line > reader->suspect_from && reader->row_offset < reader->suspect_end &&
        reader->row.count != reader->header.count && reader->row.broken[0] == '\0')
        (void)snprintf(reader->row.broken, sizeof reader->row.broken, _(CSV_REMNANT),
                       (unsigned long long)reader->suspect_from);
    *out_row = &reader->row;
    return OK;
}

enum status csv_reader_rewind(struct csv_reader *reader)
{
    reader->suspect_from = 0;
    reader->suspect_end = 0;
    csv_lines_seek(&reader->lines, reader->rows_at, reader->rows_line);
    return csv_cells_begin(reader);
}

void csv_reader_close(struct csv_reader **reader)
{
    if (*reader == NULL)
        return;
    csv_cells_end(*reader);
    free(*reader);
    *reader = NULL;
}

char csv_reader_separator(const struct csv_reader *reader)
{
    return reader->separator;
}

bool csv_reader_is_ascii(const struct csv_reader *reader)
{
    return reader->ascii;
}

uint64_t csv_reader_offset(const struct csv_reader *reader)
{
    return csv_lines_offset(&reader->lines);
}

const struct csv_row *csv_reader_header(const struct csv_reader *reader)
{
    return &reader->header;
}

bool csv_reader_has_header(const struct csv_reader *reader)
{
    return !reader->headerless;
}
