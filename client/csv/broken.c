/* SPDX-License-Identifier: MPL-2.0 */
/* broken.c - Salvage the first line of a malformed row, so that the user can fix it. */
#include "client/csv/broken.h"

#include "client/base/language.h"

/* Append a marker cell, so that the salvaged row cannot be imported until it is fixed. */
static void mark_loss(struct csv_reader *reader)
{
    csv_cells_take(reader, CSV_LOST, sizeof CSV_LOST - 1);
}

/* Return the index of the closing quote of a quoted cell.  Return 0 if there is none, or if
 * anything but a separator follows it. */
static size_t closing_quote(const uint8_t *cell, size_t size, char separator)
{
    size_t at = 1;
    size_t after;

    while (at < size && (cell[at] != '"' || (at + 1 < size && cell[at + 1] == '"')))
        at += cell[at] == '"' ? 2 : 1;
    after = at + 1;
    while (after < size && cell[after] == ' ')
        after++;
    return at < size && (after == size || cell[after] == (uint8_t)separator) ? at : 0;
}

static void undouble_quotes(struct slice *cell, uint8_t *bytes)
{
    size_t size = 0;

    for (size_t at = 0; at < cell->size; at++) {
        bytes[size++] = bytes[at];
        if (bytes[at] == '"')
            at++;
    }
    cell->size = size;
}

/* Split a line into cells, treating a misplaced quote as an ordinary character. */
static void salvage_cells(struct csv_reader *reader, const uint8_t *text, size_t size)
{
    for (size_t at = 0; at <= size;) {
        const uint8_t *cell = text + at;
        const size_t left = size - at;
        const bool quoted = left > 0 && cell[0] == '"';
        const size_t closing = quoted ? closing_quote(cell, left, reader->separator) : 0;
        const uint8_t *end = memchr(cell + closing, reader->separator, left - closing);
        const size_t before = reader->row.count;
        const size_t begin = reader->cells_size;

        if (end == NULL)
            end = text + size;
        if (closing == 0)
            csv_cells_take(reader, cell, (size_t)(end - cell));
        else
            csv_cells_take(reader, cell + 1, closing - 1);
        if (closing != 0 && reader->row.count > before)
            undouble_quotes(&reader->row.cells[before], reader->cells + begin);
        at = (size_t)(end - text) + 1;
    }
}

/* Takes the cells of the row's first line.  The lines after it may be other rows. */
static enum status salvage(struct csv_reader *reader)
{
    struct csv_piece piece;
    enum status status;

    csv_lines_seek(&reader->lines, reader->row_offset, reader->row.line);
    if ((status = csv_lines_take(&reader->lines, &piece)) != OK)
        return status;
    reader->row.count = 0;
    reader->cells_size = 0;
    salvage_cells(reader, piece.data, piece.text_size);
    mark_loss(reader);
    while (status == OK && !piece.ends_line)
        status = csv_lines_take(&reader->lines, &piece);
    return status == NOT_FOUND ? OK : status;
}

/* The lines after the first one may be rows of their own, so they are read again.  They are
 * suspect: a line that does not have as many cells as the header belongs to the broken row. */
enum status csv_broken_resume(struct csv_reader *reader)
{
    const uint64_t reached = csv_lines_offset(&reader->lines);
    enum status status;

    if (reader->lines.piece_line > reader->row.line && reached > reader->suspect_end) {
        reader->suspect_from = reader->row.line;
        reader->suspect_end = reached;
    }
    status = salvage(reader);
    return status == OK ? csv_cells_begin(reader) : status;
}

enum skip { SKIP_CELL_START, SKIP_PLAIN, SKIP_QUOTED, SKIP_QUOTE, SKIP_STRAY };

static enum skip skip_byte(enum skip state, uint8_t byte, char separator)
{
    const bool separates = byte == (uint8_t)separator;

    switch (state) {
    case SKIP_CELL_START:
        if (byte == '"')
            return SKIP_QUOTED;
        return separates || byte == ' ' || byte == '\t' ? SKIP_CELL_START : SKIP_PLAIN;
    case SKIP_PLAIN:
        return separates ? SKIP_CELL_START : SKIP_PLAIN;
    case SKIP_QUOTED:
        return byte == '"' ? SKIP_QUOTE : SKIP_QUOTED;
    case SKIP_QUOTE:
        if (byte == '"')
            return SKIP_QUOTED;
        if (separates)
            return SKIP_CELL_START;
        return byte == ' ' || byte == '\t' ? SKIP_QUOTE : SKIP_STRAY;
    case SKIP_STRAY:
        break;
    }
    return SKIP_STRAY;
}

/* Inside a cell only one byte value matters, so skip to it.  The cell may be of any size. */
static enum skip skip_piece(enum skip state, const struct csv_piece *piece, char separator)
{
    const uint8_t *const end = piece->data + piece->text_size;

    for (const uint8_t *at = piece->data; at < end && state != SKIP_STRAY; at++) {
        if (state == SKIP_PLAIN || state == SKIP_QUOTED)
            at = memchr(at, state == SKIP_PLAIN ? separator : '"', (size_t)(end - at));
        if (at == NULL)
            break;
        state = skip_byte(state, *at, separator);
    }
    return state;
}

/* Skips the whole row, because one of its cells is too large. */
static enum status skip_row(struct csv_reader *reader)
{
    enum skip state = SKIP_CELL_START;
    struct csv_piece piece;
    enum status status;

    csv_lines_seek(&reader->lines, reader->row_offset, reader->row.line);
    while ((status = csv_lines_take(&reader->lines, &piece)) == OK) {
        state = skip_piece(state, &piece, reader->separator);
        if (state == SKIP_STRAY)
            return csv_broken_resume(reader);
        if (piece.ends_line && state != SKIP_QUOTED)
            return csv_cells_begin(reader);
    }
    if (status != NOT_FOUND)
        return status;
    return state == SKIP_QUOTED ? csv_broken_resume(reader) : csv_cells_begin(reader);
}

enum status csv_broken_after_error(struct csv_reader *reader)
{
    const bool full = csv_get_buffer_size(&reader->parser) == CSV_CELL_SIZE_MAX;

    if (csv_error(&reader->parser) == CSV_EPARSE) {
        csv_cells_mark_broken(&reader->row, N_("the row has a misplaced quotation mark"));
        return csv_broken_resume(reader);
    }
    if (csv_error(&reader->parser) == CSV_ENOMEM && full) {
        csv_cells_mark_broken(&reader->row, N_("a cell is larger than 16 KiB"));
        mark_loss(reader);
        return skip_row(reader);
    }
    return NO_MEMORY;
}
