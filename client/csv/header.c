/* SPDX-License-Identifier: MPL-2.0 */
/* header.c - Open a reader: tell the header from the titles above and the members below.
 *
 * reader.h declares these functions.
 * A known column name is not enough, because a member's row may say "Member" or "Mobile". */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "client/csv/cells.h"
#include "client/csv/reader.h"

#define SCANNED_MAX 30 /* rows to search for the header */
#define JOINED_SIZE 256

/* A row that may be the header. */
struct candidate {
    uint64_t offset;
    uint64_t line;
    size_t cells;
    size_t filled; /* a merged cell counts once */
    size_t names;  /* cells that are the name of a known column */
    bool certain;  /* one of them is a column that every list has */
    bool address;  /* a cell is an e-mail address */
    bool number;   /* a cell is a number */
    uint64_t data; /* a bit for each column that has a date or a phone number */
};

/* The first rows, as parsed with one separator. */
struct scan {
    size_t count;
    struct candidate rows[SCANNED_MAX];
};

/* --- one row ------------------------------------------------------------------------------ */

static void look_at_cell(struct slice cell, size_t column, struct candidate *row)
{
    const uint8_t *at = memchr(cell.data, '@', cell.size);
    size_t digits = 0;

    for (size_t i = 0; i < cell.size; i++)
        digits += cell.data[i] >= '0' && cell.data[i] <= '9';
    row->address |= at != NULL && memchr(cell.data, ' ', cell.size) == NULL &&
                    memchr(at, '.', (size_t)(cell.data + cell.size - at)) != NULL;
    row->number |= digits * 2 > cell.size;
    if (digits >= 6 && digits * 2 > cell.size)
        row->data |= UINT64_C(1) << column % 64;
}

static struct candidate look_at_row(const struct csv_reader *reader)
{
    const struct csv_row *row = &reader->row;
    struct candidate found = { .offset = reader->row_offset,
                               .line = reader->row_line,
                               .cells = row->count };

    for (size_t i = 0; i < row->count; i++) {
        enum csv_name name;

        if (row->cells[i].size == 0 || (i > 0 && slice_equal(row->cells[i], row->cells[i - 1])))
            continue;
        name = reader->is_name(reader->context, row->cells[i]);
        found.filled++;
        found.names += name != CSV_UNKNOWN;
        found.certain |= name == CSV_KEY_NAME;
        look_at_cell(row->cells[i], i, &found);
    }
    return found;
}

static bool is_mostly_names(const struct candidate *row)
{
    return row->names > 1 && row->names * 2 > row->filled;
}

/* --- the first rows ----------------------------------------------------------------------- */

/* Check whether the row scanned last is the header.  A title may also match a column name, but
 * it is alone in its row.  The table has begun earlier if a row above is as wide, and is a
 * member's or could be a header itself. */
static bool ends_with_header(const struct scan *scan)
{
    const struct candidate *row = &scan->rows[scan->count - 1];
    const bool convincing = is_mostly_names(row) || (row->names > 2 && !row->address);

    if (!convincing && (row->address || (row->names < 2 && !(row->certain && row->filled > 1))))
        return false;
    for (const struct candidate *above = scan->rows; above < row; above++)
        if (above->filled >= row->filled &&
            (above->address ? above->filled > 2 : !convincing && !above->number))
            return false;
    return true;
}

static enum status seek(struct csv_reader *reader, uint64_t offset, uint64_t line)
{
    reader->rows_at = offset;
    reader->rows_line = line;
    return csv_reader_rewind(reader);
}

/* Stop at a row that is broken, and at the header. */
static enum status scan_rows(struct csv_reader *reader, struct scan *scan)
{
    const struct csv_row *row;
    enum status status = seek(reader, reader->begin, 1);

    scan->count = 0;
    while (status == OK && scan->count < SCANNED_MAX &&
           (status = csv_reader_next(reader, &row)) == OK && row->broken[0] == '\0') {
        scan->rows[scan->count++] = look_at_row(reader);
        if (ends_with_header(scan))
            break;
    }
    return status == NOT_FOUND ? OK : status;
}

/* Choose the row with which the table begins.  If no row has known column names, choose the
 * first row that has about as many filled cells as the others.  Titles have fewer. */
static const struct candidate *choose_top(const struct scan *scan)
{
    size_t widest = 0;

    if (ends_with_header(scan))
        return &scan->rows[scan->count - 1];
    for (size_t i = 0; i < scan->count; i++)
        widest = scan->rows[i].filled > widest ? scan->rows[i].filled : widest;
    for (size_t i = 0; i < scan->count; i++)
        if (scan->rows[i].certain ||
            (scan->rows[i].names > 0 && scan->rows[i].filled > 1 && !scan->rows[i].number) ||
            (scan->rows[i].filled * 2 >= widest && (scan->rows[i].filled > 1 || widest == 1)))
            return &scan->rows[i];
    return &scan->rows[0];
}

/* Dates may be the names of columns, as in an attendance list.  The next row then has none. */
static bool is_members_row(const struct scan *scan, const struct candidate *row)
{
    if (row + 1 == scan->rows + scan->count)
        return row->address && !ends_with_header(scan);
    return row->address || (row->data & row[1].data) != 0;
}

/* Score a separator, first by known column names, then by the number of columns and of rows
 * that agree on it. */
static long points_of(const struct scan *scan, const struct candidate *top)
{
    long alike = 0;

    for (size_t i = 0; i < scan->count; i++)
        alike += scan->rows[i].cells == top->cells;
    return (long)top->names * SCANNED_MAX * CSV_COLUMNS_MAX + alike * (long)top->cells;
}

/* Vertical bars also occur within cells and titles.  They separate the cells only if the usual
 * separators give no table, and the row below the top has bars too. */
static enum status try_bars(struct csv_reader *reader, long best, struct candidate *top)
{
    const char usual = reader->separator;
    const struct candidate *barred;
    const struct csv_row *row;
    struct scan scan;
    enum status status;
    bool better;

    if (top->cells > 1 && top->names > 0)
        return OK;
    reader->separator = '|';
    if ((status = scan_rows(reader, &scan)) != OK || scan.count == 0) {
        reader->separator = usual;
        return status;
    }
    barred = choose_top(&scan);
    if (top->cells > 1)
        better = points_of(&scan, barred) > best &&
                 (barred->names > 1 || barred->offset < top->offset);
    else
        better = !top->certain || barred->offset == top->offset || barred->names > 1;
    if ((status = seek(reader, barred->offset, barred->line)) == OK &&
        (status = csv_reader_next(reader, &row)) == OK)
        status = csv_reader_next(reader, &row);
    if (better && barred->cells > 1 && (status == OK ? row->count > 1 : barred->names > 1)) {
        reader->headerless = is_members_row(&scan, barred);
        *top = *barred;
    } else
        reader->separator = usual;
    return status == NOT_FOUND ? OK : status;
}

static enum status find_separator(struct csv_reader *reader, struct candidate *out_top)
{
    static const char separators[] = { ',', ';', '\t' };
    const char given = reader->separator;
    char chosen = given == '\0' ? separators[0] : given;
    struct scan scan;
    long best = -1;
    enum status status;

    *out_top = (struct candidate){ .offset = reader->begin, .line = 1 };
    for (size_t i = 0; i < (given == '\0' ? sizeof separators : 1); i++) {
        const struct candidate *top;

        reader->separator = given == '\0' ? separators[i] : given;
        if ((status = scan_rows(reader, &scan)) != OK)
            return status;
        if (scan.count == 0)
            continue;
        top = choose_top(&scan);
        if (points_of(&scan, top) > best) {
            best = points_of(&scan, top);
            chosen = reader->separator;
            reader->headerless = is_members_row(&scan, top);
            *out_top = *top;
        }
    }
    reader->separator = chosen;
    return given == '\0' ? try_bars(reader, best, out_top) : OK;
}

/* --- the names of the columns ------------------------------------------------------------- */

/* Copy a name to header_cells, of which *used bytes are taken.  If it does not fit, the column
 * gets no name. */
static struct slice store(struct csv_reader *reader, size_t *used, struct slice name)
{
    uint8_t *const begin = reader->header_cells + *used;

    if (name.size == 0 || name.size > sizeof reader->header_cells - *used)
        return slice_of(begin, 0);
    memcpy(begin, name.data, name.size);
    *used += name.size;
    return slice_of(begin, name.size);
}

static bool is_known(const struct csv_reader *reader, struct slice name)
{
    return reader->is_name(reader->context, name) != CSV_UNKNOWN;
}

/* Name a column from both rows of the header.  `shared` means that the upper cell spans several
 * columns, as "Name" does above "First" and "Last". */
static struct slice combine(const struct csv_reader *reader, struct slice upper, bool shared,
                            struct slice lower, char buffer[JOINED_SIZE])
{
    if (lower.size == 0 || slice_equal(upper, lower))
        return upper;
    if (upper.size == 0 || upper.size + 1 + lower.size >= JOINED_SIZE)
        return lower;
    (void)snprintf(buffer, JOINED_SIZE, "%.*s %.*s", (int)upper.size, (const char *)upper.data,
                   (int)lower.size, (const char *)lower.data);
    if (is_known(reader, slice_of_text(buffer)))
        return slice_of_text(buffer);
    if (is_known(reader, lower))
        return lower;
    return !shared && is_known(reader, upper) ? upper : slice_of_text(buffer);
}

static void add_lower_row(struct csv_reader *reader, size_t used)
{
    struct csv_row *const header = &reader->header;
    const struct csv_row *const lower = &reader->row;
    struct slice previous = SLICE_NONE;
    char buffer[JOINED_SIZE];

    while (header->count < lower->count)
        header->cells[header->count++] = slice_of(reader->header_cells, 0);
    for (size_t i = 0; i < lower->count; i++) {
        const struct slice upper = header->cells[i];
        const bool shared =
            slice_equal(upper, previous) ||
            (i + 1 < header->count &&
             (header->cells[i + 1].size == 0 || slice_equal(upper, header->cells[i + 1])));

        header->cells[i] =
            store(reader, &used, combine(reader, upper, shared, lower->cells[i], buffer));
        previous = upper;
    }
}

/* Check whether the current row continues the header.  A member's row may say "Active" and
 * "Newsletter", but it has an unknown text where the header asks for the name. */
static bool continues_header(const struct csv_reader *reader)
{
    const struct candidate lower = look_at_row(reader);
    const struct csv_row *row = &reader->row;

    if (row->broken[0] != '\0' || !is_mostly_names(&lower) || lower.address || lower.number)
        return false;
    for (size_t i = 0; i < row->count && i < reader->header.count; i++)
        if (row->cells[i].size > 0 && !is_known(reader, row->cells[i]) &&
            reader->is_name(reader->context, reader->header.cells[i]) == CSV_KEY_NAME)
            return false;
    return lower.certain || lower.names == lower.filled;
}

/* Take the current row for the header, together with the next one if that has names too. */
static enum status take_header(struct csv_reader *reader)
{
    const struct csv_row *row;
    enum status status;
    size_t used = 0;

    reader->headerless = false;
    reader->header_at = reader->row_offset;
    reader->header_line = reader->row_line;
    reader->header = reader->row;
    for (size_t i = 0; i < reader->row.count; i++)
        reader->header.cells[i] = store(reader, &used, reader->row.cells[i]);
    reader->rows_at = csv_lines_offset(&reader->lines);
    reader->rows_line = reader->lines.line;
    status = csv_reader_next(reader, &row);
    if (status != OK)
        return status == NOT_FOUND ? csv_reader_rewind(reader) : status;
    if (!continues_header(reader))
        return csv_reader_rewind(reader);
    add_lower_row(reader, used);
    return seek(reader, csv_lines_offset(&reader->lines), reader->lines.line);
}

/* Number the columns, and let the rows begin with the one that was taken for the header. */
static enum status drop_header(struct csv_reader *reader)
{
    char name[32];
    size_t used = 0;

    reader->headerless = true;
    for (size_t i = 0; i < reader->header.count; i++) {
        (void)snprintf(name, sizeof name, CSV_UNNAMED, i + 1);
        reader->header.cells[i] = store(reader, &used, slice_of_text(name));
    }
    return seek(reader, reader->header_at, reader->header_line);
}

static enum status take_top(struct csv_reader *reader, char *out_reason)
{
    const struct csv_row *row;
    struct candidate top;
    enum status status;
    bool headerless;

    if ((status = find_separator(reader, &top)) != OK ||
        (status = seek(reader, top.offset, top.line)) != OK ||
        (status = csv_reader_next(reader, &row)) != OK)
        return status;
    if (row->broken[0] != '\0') {
        (void)snprintf(out_reason, CSV_REASON_SIZE, "%s", row->broken);
        return INVALID;
    }
    headerless = reader->headerless;
    status = take_header(reader);
    return status == OK && headerless ? drop_header(reader) : status;
}

enum status csv_reader_rewind_titles(struct csv_reader *reader)
{
    const enum status status = csv_reader_rewind(reader);

    csv_lines_seek(&reader->lines, reader->begin, 1);
    reader->extra_lines = reader->names_separator;
    return status;
}

/* Return the line of the file in which the current row begins.  The rows must have been read
 * from the very first one. */
static uint64_t line_of(const struct csv_reader *reader)
{
    return reader->numbered ? reader->row.line : reader->source_line;
}

enum status csv_reader_set_header(struct csv_reader *reader, uint64_t line)
{
    const struct csv_row *row;
    enum status status;

    if (line == 0)
        return drop_header(reader);
    status = csv_reader_rewind_titles(reader);
    while (status == OK && (status = csv_reader_next(reader, &row)) == OK)
        if (line_of(reader) >= line)
            return line_of(reader) == line && row->broken[0] == '\0' ? take_header(reader)
                                                                     : NOT_FOUND;
    return status;
}

/* --- finding a row again ------------------------------------------------------------------ */

static struct csv_reader *copy_of(const struct csv_reader *reader)
{
    struct csv_reader *copy = calloc(1, sizeof *copy);

    if (copy == NULL)
        return NULL;
    copy->lines.source = reader->lines.source;
    copy->separator = reader->separator;
    copy->numbered = reader->numbered;
    copy->begin = reader->begin;
    copy->names_separator = reader->names_separator;
    return copy;
}

enum status csv_reader_find(const struct csv_reader *reader, struct csv_reader **finder,
                            uint64_t number, const struct csv_row **out_row, uint64_t *out_line)
{
    const struct csv_row *row;
    enum status status = OK;

    if (*finder == NULL && (*finder = copy_of(reader)) == NULL)
        return NO_MEMORY;
    row = &(*finder)->row;
    if (number < (*finder)->sought || (*finder)->sought == 0) {
        status = csv_reader_rewind_titles(*finder);
        (*finder)->row.line = 0;
    }
    while (status == OK && row->line < number)
        status = csv_reader_next(*finder, &row);
    (*finder)->sought = status == OK ? number : 0;
    if (status != OK || row->line != number)
        return status == OK ? NOT_FOUND : status;
    *out_row = row;
    *out_line = line_of(*finder);
    return OK;
}

/* --- opening ------------------------------------------------------------------------------ */

/* The line with which Excel names the separator: "sep=;". */
static void take_separator_line(struct csv_reader *reader)
{
    const struct csv_lines *const lines = &reader->lines;
    const char *text = (const char *)lines->buffer + reader->begin;
    const size_t size = lines->filled - reader->begin;
    const size_t quote = size > 0 && text[0] == '"';
    size_t at = quote + 5;

    if (size < at || strncasecmp(text + quote, "sep=", 4) != 0 ||
        memchr(",;\t|:^~", text[quote + 4], 7) == NULL)
        return;
    if (quote != 0 && (at == size || text[at++] != '"'))
        return;
    /* empty cells added by saving the file again */
    while (at < size && text[at] == text[quote + 4])
        at++;
    if (at < size && text[at] == '\r')
        at++;
    if (at < size && text[at] == '\n')
        at++;
    else if (at == size || text[at - 1] != '\r')
        return;
    reader->separator = text[quote + 4];
    reader->begin += at;
    reader->names_separator = true;
}

static enum status skip_mark(struct csv_reader *reader)
{
    struct csv_lines *const lines = &reader->lines;
    enum status status;

    if ((status = csv_lines_fill(lines)) != OK)
        return status;
    if (lines->filled >= 2 && ((lines->buffer[0] == 0xff && lines->buffer[1] == 0xfe) ||
                               (lines->buffer[0] == 0xfe && lines->buffer[1] == 0xff)))
        return UNSUPPORTED;
    if (lines->filled >= 3 && memcmp(lines->buffer, "\xef\xbb\xbf", 3) == 0)
        reader->begin = 3;
    return OK;
}

static enum status begin_reading(struct csv_reader *reader, char *out_reason)
{
    const enum status status = skip_mark(reader);

    if (status != OK)
        return status;
    if (!reader->numbered)
        take_separator_line(reader);
    return take_top(reader, out_reason);
}

enum status csv_reader_open(const struct csv_source *source, bool numbered,
                            csv_is_name *is_name, const void *context,
                            struct csv_reader **out_reader, char *out_reason)
{
    CLEANUP(csv_reader_close) struct csv_reader *reader = calloc(1, sizeof *reader);
    enum status status;

    if (reader == NULL)
        return NO_MEMORY;
    reader->lines.source = *source;
    reader->is_name = is_name;
    reader->context = context;
    reader->numbered = numbered;
    reader->separator = numbered ? ',' : '\0';
    if ((status = begin_reading(reader, out_reason)) != OK)
        return status;
    *out_reader = reader;
    reader = NULL;
    return OK;
}
