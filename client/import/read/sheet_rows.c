/* SPDX-License-Identifier: MPL-2.0 */
/* sheet_rows.c - Decide for each row whether it counts, and for each cell which text it has. */
#include "client/import/read/sheet_rows.h"

#include <string.h>

#define PHONE_DIGITS_MIN 7
#define QUOTED_MAX 80

struct writer {
    struct import *import;
    const struct grid_sheet *sheet;
    const struct sheet_head *head;
    struct sheet_findings *findings;
    bool marks_left;                  /* a column is added that says who has left */
    bool has_names;                   /* the header names a column with names */
    bool has_member;                  /* a row has been taken for a member's */
    bool numbered[GRID_COLUMNS];      /* SUBTOTAL() numbers the members in this column */
    uint32_t head_more[GRID_COLUMNS]; /* further columns under a merged label */
    size_t name_column;               /* the first of several under "Name", or COLUMN_NONE */
    struct sheet_label joined;        /* a text that the current row points to */
};

static bool is_identity(enum column_holds holds)
{
    return header_is_name(holds) || holds == HOLDS_ORGANIZATION_NAME || holds == HOLDS_EMAIL ||
           holds == HOLDS_EXTERNAL_ID || holds == HOLDS_ID;
}

static bool is_date(enum column_holds holds)
{
    return holds == HOLDS_JOINED || holds == HOLDS_EXPIRES || holds == HOLDS_LEFT_ON ||
           holds == HOLDS_TERM_START;
}

/* Check whether a column decides who is counted or mailed. */
static bool is_decisive(enum column_holds holds)
{
    return holds == HOLDS_STATUS || holds == HOLDS_EXPIRES || holds == HOLDS_MAIL ||
           holds == HOLDS_OPT_IN || holds == HOLDS_ENROLLED || holds == HOLDS_PAID;
}

static bool has_letter(struct slice text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] >= 'A')
            return true;
    return false;
}

static int quoted_size(struct slice text)
{
    size_t size = text.size > QUOTED_MAX ? QUOTED_MAX : text.size;

    while (size < text.size && size > 0 && (text.data[size] & 0xc0) == 0x80)
        size--;
    return (int)size;
}

/* Return the first cell with a letter, or NULL. */
static const struct screen_cell *first_word(const struct screen_row *row)
{
    for (size_t i = 0; i < row->count; i++)
        if (has_letter(row->cells[i].text))
            return &row->cells[i];
    return NULL;
}

static void record(const struct writer *writer, struct sheet_finding *finding,
                   const struct screen_row *row, size_t column)
{
    struct sheet_label *name;

    if (finding->holds)
        questions_hold_line(&writer->import->questions, row->number);
    if (finding->count == 0) {
        finding->first_line = row->number;
        finding->first_column = column;
    }
    if (finding->count++ >= QUESTION_SAMPLES_MAX)
        return;
    name = &finding->names[finding->count - 1];
    for (size_t i = 0; i < row->count; i++)
        if (header_is_name(writer->head->holds[i]))
            sheet_label_add(name, row->cells[i].text);
    if (name->size == 0 && first_word(row) != NULL)
        sheet_label_add(name, first_word(row)->text);
}

/* --- cells -------------------------------------------------------------------------------- */

/* Check whether the shown text is a code with a leading zero, or a phone number with a plus
 * sign, and not an amount. */
static bool is_code(struct slice shown)
{
    size_t digits = 0;
    int first = 0;

    for (size_t i = 0; i < shown.size; i++) {
        const uint8_t byte = shown.data[i];

        if (byte >= '0' && byte <= '9')
            digits++;
        else if (memchr("+ -./()", byte, 7) == NULL)
            return false;
        if (first == 0 && (digits > 0 || byte == '+'))
            first = byte;
    }
    return first == '0' || (first == '+' && digits >= PHONE_DIGITS_MIN);
}

static bool prefers_shown(enum column_holds holds, const struct screen_cell *cell)
{
    if ((cell->flags & GRID_BARE_DATE) != 0)
        return is_date(holds);
    if ((cell->flags & GRID_WITHOUT_DAY) != 0) /* the end of that month or year is meant */
        return holds == HOLDS_EXPIRES || holds == HOLDS_LEFT_ON;
    return holds == HOLDS_PHONE || holds == HOLDS_EXTERNAL_ID || holds == HOLDS_ID ||
           holds == HOLDS_EMAIL || (holds == HOLDS_OWN && is_code(cell->shown));
}

static void drop_struck(struct writer *writer, struct screen_row *row, size_t column)
{
    const struct sheet_label *label = &writer->head->labels[column];
    struct screen_cell *cell = &row->cells[column];

    if (is_decisive(writer->head->holds[column]))
        record(writer, &writer->findings->struck_values, row, column);
    notices_add(&writer->import->notices, row->number, NULL, "struck-value",
                "%.*s is struck out in the column \"%.*s\", and is treated as an empty cell",
                quoted_size(cell->text), (const char *)cell->text.data, (int)label->size,
                (const char *)label->text);
    cell->text.size = 0;
}

static void take_cell(struct writer *writer, struct screen_row *row, size_t column,
                      bool row_struck)
{
    const enum column_holds holds = writer->head->holds[column];
    struct sheet_findings *findings = writer->findings;
    struct screen_cell *cell = &row->cells[column];

    if (writer->sheet->hidden_columns[column]) {
        findings->hidden_values[column] |= cell->text.size > 0;
        if (findings->hidden_columns_answer == SHEET_SKIP)
            *cell = (struct screen_cell){ 0 };
    }
    if (cell->shown.size > 0 && prefers_shown(holds, cell))
        cell->text = cell->shown;
    if (is_date(holds))
        sheet_swaps_look(&findings->swaps[column], cell);
    if (cell->flags == 0 || holds == HOLDS_NOTHING)
        return;
    if ((cell->flags & GRID_UNSAVED) != 0) {
        record(writer,
               holds == HOLDS_OWN || holds == HOLDS_ROW_NUMBER ? &findings->unsaved_extras
                                                               : &findings->unsaved_values,
               row, column);
        cell->text.size = 0;
    } else if ((cell->flags & GRID_STRUCK) != 0 && !row_struck)
        drop_struck(writer, row, column);
    else if ((cell->flags & GRID_PARTLY_STRUCK) != 0) {
        if (header_is_name(holds))
            record(writer, &findings->struck_names, row, column);
        notices_add(&writer->import->notices, row->number, NULL, "struck-value",
                    "a part of a cell is struck out, so only the rest is imported: %.*s",
                    quoted_size(cell->text), (const char *)cell->text.data);
    } else if ((cell->flags & GRID_DATE) != 0 && is_date(holds) && cell->text.size >= 4 &&
               memcmp(cell->text.data, "1905", 4) == 0)
        record(writer, &findings->years, row, column);
}

/* --- merged cells ------------------------------------------------------------------------- */

/* Join the parts of a name that are in several columns under one merged label. */
static void join_name(struct writer *writer, struct screen_row *row, size_t column)
{
    writer->joined.size = 0;
    for (size_t i = column; i <= column + writer->head_more[column] && i < row->count; i++) {
        sheet_label_add(&writer->joined, row->cells[i].text);
        row->cells[i].text.size = 0;
    }
    row->cells[column].text = sheet_label_text(&writer->joined);
}

/* Give a merged cell's text to the columns under it that decide status or consent.  A
 * row's first text is a name or the label of a total, and stays in its column. */
static void spread_sideways(const struct writer *writer, struct screen_row *row)
{
    size_t first = 0;

    while (first < row->count && row->cells[first].text.size == 0)
        first++;
    for (size_t i = first + 1; i < row->count; i++) {
        const struct screen_cell cell = row->cells[i];

        for (size_t x = i + 1; x <= i + cell.more_columns && cell.text.size > 0; x++) {
            if (!is_decisive(writer->head->holds[x]))
                continue;
            while (row->count <= x)
                row->cells[row->count++] = (struct screen_cell){ 0 };
            row->cells[x] = cell;
            row->cells[x].more_columns = 0;
        }
    }
}

/* Check whether all of a row's name comes from the row above. */
static bool continues_name(const struct writer *writer, const struct screen_row *row)
{
    bool continued = false;

    for (size_t i = 0; i < row->count; i++) {
        if (!header_is_name(writer->head->holds[i]) || row->cells[i].text.size == 0)
            continue;
        if (!row->cells[i].continued)
            return false;
        continued = true;
    }
    return continued;
}

/* Leave what identifies a member to the first row that it is merged over.  So a further row
 * under a merged name is no further person, and is rejected for having no name.  A family name
 * may be shared. */
static void separate_from_above(struct writer *writer, struct screen_row *row)
{
    const bool same_name = continues_name(writer, row);
    bool told = false;

    for (size_t i = 0; i < row->count; i++) {
        const enum column_holds holds = writer->head->holds[i];
        struct screen_cell *cell = &row->cells[i];

        if (!cell->continued || !is_identity(holds) ||
            (!same_name && (header_is_name(holds) || holds == HOLDS_ORGANIZATION_NAME)))
            continue;
        if (!told)
            notices_add(&writer->import->notices, row->number, NULL, "merged-identity",
                        "%.*s is merged over several rows. It identifies one member, so it "
                        "counts only for the first of them",
                        quoted_size(cell->text), (const char *)cell->text.data);
        told = true;
        cell->text.size = 0;
    }
}

/* Return the row's only cell if it is merged across most of the table and beyond its label, or
 * NULL. */
static struct screen_cell *find_heading(const struct writer *writer, struct screen_row *row)
{
    struct screen_cell *heading = NULL;

    for (size_t i = 0; i < row->count; i++) {
        struct screen_cell *cell = &row->cells[i];

        if (cell->text.size == 0)
            continue;
        if (heading != NULL || cell->more_columns <= writer->head_more[i] ||
            (cell->more_columns + 1) * 4 < writer->head->count * 3)
            return NULL;
        heading = cell;
    }
    return heading;
}

/* Pass a heading on with a colon, by which stray.c recognizes it.  Return false if it has to be
 * left out here, because stray.c could take it for a member. */
static bool take_heading(struct writer *writer, const struct screen_row *row,
                         struct screen_cell *cell)
{
    if (row->hidden)
        return false;
    if (writer->head->full_rows * 2 <= writer->head->rows ||
        cell->text.size >= SHEET_LABEL_SIZE ||
        memchr(cell->text.data, '@', cell->text.size) != NULL) {
        notices_add(&writer->import->notices, row->number, NULL, "row-is-no-member",
                    "%.*s was skipped because it is merged across the table, like a heading",
                    quoted_size(cell->text), (const char *)cell->text.data);
        return false;
    }
    writer->joined.size = 0;
    sheet_label_add(&writer->joined, cell->text);
    if (writer->joined.size > 0 && writer->joined.text[writer->joined.size - 1] != ':')
        writer->joined.text[writer->joined.size++] = ':';
    cell->text = sheet_label_text(&writer->joined);
    return true;
}

/* --- rows --------------------------------------------------------------------------------- */

/* A row is struck out if a name is, or most of its cells are. */
static bool is_struck(const struct writer *writer, const struct screen_row *row)
{
    const struct screen_cell *word = writer->has_names ? NULL : first_word(row);
    size_t filled = 0;
    size_t struck = 0;

    for (size_t i = 0; i < row->count; i++) {
        const struct screen_cell *cell = &row->cells[i];

        filled += cell->text.size > 0;
        if ((cell->flags & GRID_STRUCK) == 0)
            continue;
        if (header_is_name(writer->head->holds[i]) || cell == word)
            return true;
        struck++;
    }
    return struck * 2 > filled;
}

/* Recognize the totals that a spreadsheet program adds to a table or to its groups.  They have
 * at most a label beside their numbers. */
static bool is_subtotal(struct writer *writer, const struct screen_row *row)
{
    size_t filled = 0;
    size_t words = 0;
    bool found = false;

    for (size_t i = 0; i < row->count; i++)
        found |= (row->cells[i].flags & GRID_SUBTOTAL) != 0 && !writer->numbered[i];
    if (!found && writer->has_member)
        return false;
    for (size_t i = 0; i < row->count; i++) {
        const struct screen_cell *cell = &row->cells[i];

        filled += cell->text.size > 0;
        words +=
            has_letter(cell->text) && !cell->continued && (cell->flags & GRID_SUBTOTAL) == 0;
        writer->numbered[i] |= !writer->has_member && (cell->flags & GRID_SUBTOTAL) != 0;
    }
    found &= writer->has_member && words <= 1;
    writer->has_member |= filled > 1;
    return found;
}

/* Check whether a row could be a member's.  Hidden rows often hold nothing but formulas. */
static bool names_someone(const struct writer *writer, const struct screen_row *row)
{
    for (size_t i = 0; i < row->count; i++)
        if (row->cells[i].text.size > 0 && is_identity(writer->head->holds[i]))
            return true;
    return !writer->has_names || first_word(row) != NULL;
}

/* Check whether the visible cells are empty, and no hidden one says whose row this was. */
static bool is_cleared(const struct writer *writer, const struct screen_row *row)
{
    bool has_hidden = false;

    for (size_t i = 0; i < row->count; i++) {
        if (row->cells[i].text.size == 0)
            continue;
        if (!writer->sheet->hidden_columns[i] || is_identity(writer->head->holds[i]))
            return false;
        has_hidden = true;
    }
    return has_hidden;
}

/* Insert the cell of the added column after those of the header's columns. */
static void insert_cell(const struct writer *writer, struct screen_row *row, const char *text)
{
    const size_t at = writer->head->count;

    while (row->count < at)
        row->cells[row->count++] = (struct screen_cell){ 0 };
    row->count -= row->count == GRID_COLUMNS;
    memmove(&row->cells[at + 1], &row->cells[at], (row->count++ - at) * sizeof row->cells[0]);
    row->cells[at] = (struct screen_cell){ .text = slice_of_text(text) };
}

/* Prepare a row below the header.  Return false if it is left out. */
static bool take_row(struct writer *writer, struct screen_row *row)
{
    struct screen_cell *heading = find_heading(writer, row);
    struct sheet_findings *findings = writer->findings;
    const bool struck = writer->sheet->has_struck && is_struck(writer, row);

    if (is_cleared(writer, row))
        return false;
    if (heading != NULL)
        return take_heading(writer, row, heading);
    if (is_subtotal(writer, row)) {
        notices_add(&writer->import->notices, row->number, NULL, "row-is-no-member",
                    "the row was skipped because it has a formula for a total");
        return false;
    }
    if (row->hidden) {
        if (!names_someone(writer, row))
            return false;
        record(writer, &findings->hidden_rows, row, 0);
        if (findings->hidden_rows_answer != SHEET_IMPORT && !findings->hidden_rows.holds)
            return false;
    }
    if (struck) {
        record(writer, &findings->struck_rows, row, 0);
        if (findings->struck_rows_answer != SHEET_IMPORT &&
            findings->struck_rows_answer != SHEET_LEFT && !findings->struck_rows.holds)
            return false;
    }
    separate_from_above(writer, row);
    spread_sideways(writer, row);
    for (size_t i = 0; i < row->count; i++)
        take_cell(writer, row, i, struck);
    if (writer->name_column < row->count)
        join_name(writer, row, writer->name_column);
    if (writer->marks_left)
        insert_cell(writer, row, struck ? "yes" : "");
    return true;
}

/* Check whether a visible column holds the same as this one. */
static bool has_visible_twin(const struct writer *writer, size_t column)
{
    const struct sheet_head *head = writer->head;

    for (size_t i = 0; i < head->count; i++)
        if (!writer->sheet->hidden_columns[i] && head->holds[i] == head->holds[column] &&
            head->holds[i] != HOLDS_OWN)
            return true;
    return false;
}

static void take_header(struct writer *writer, struct screen_row *row)
{
    const struct sheet_head *head = writer->head;

    for (size_t i = 0; i < row->count; i++) {
        const uint32_t more = row->cells[i].more_columns;

        writer->head_more[i] = more > 0 && head->labels[i + 1].size == 0 ? more : 0;
        if (head->holds[i] == HOLDS_NAME && writer->head_more[i] > 0 &&
            writer->name_column == COLUMN_NONE)
            writer->name_column = i;
        /* A skipped column must not take the place of a visible one. */
        if (writer->sheet->hidden_columns[i] &&
            writer->findings->hidden_columns_answer == SHEET_SKIP &&
            has_visible_twin(writer, i))
            row->cells[i].text.size = 0;
    }
    if (writer->marks_left)
        insert_cell(writer, row, header_holds_name(HOLDS_GONE));
}

enum status sheet_rows_write(struct import *import, struct grid *grid,
                             const struct grid_sheet *sheet, const struct sheet_head *head,
                             FILE *stream, struct sheet_findings *findings)
{
    struct writer writer = { .import = import,
                             .sheet = sheet,
                             .head = head,
                             .findings = findings,
                             .name_column = COLUMN_NONE };
    CLEANUP(screen_close) struct screen *screen = NULL;
    enum status status = screen_open(grid, sheet, &screen);
    struct screen_row *row;

    for (size_t i = 0; i < head->count; i++) {
        writer.has_names |= header_is_name(head->holds[i]);
        writer.numbered[i] = head->holds[i] == HOLDS_ROW_NUMBER;
    }
    writer.marks_left = findings->struck_rows_answer == SHEET_LEFT && sheet->has_struck;
    import->sheet.marks_left = writer.marks_left;
    while (status == OK && (status = screen_next(screen, &row)) == OK) {
        if (!sheet_head_combine(head, row) || (row->number < head->line && row->hidden))
            continue;
        if (row->number == head->line)
            take_header(&writer, row);
        if (row->number <= head->line || take_row(&writer, row))
            sheet_head_write_row(stream, row);
    }
    return status == NOT_FOUND ? OK : status;
}
