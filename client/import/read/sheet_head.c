/* SPDX-License-Identifier: MPL-2.0 */
/* sheet_head.c - Combine a tall header into one row, and let the CSV reader find the header. */
#include "client/import/read/sheet_head.h"
#include "client/import/interpret/secrets.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "client/csv/blocks.h"
#include "client/csv/write.h"
#include "client/import/questions/known_lists.h"
#include "client/import/read/input.h"
#include "client/import/read/rows.h"
#include "client/import/text.h"

#define TALL_ROWS_MAX 4

void sheet_label_add(struct sheet_label *label, struct slice text)
{
    size_t room;

    text = text.size == 0 ? text : text_trim(text);
    if (text.size == 0 || label->size == sizeof label->text)
        return;
    if (label->size > 0)
        label->text[label->size++] = ' ';
    room = sizeof label->text - label->size;
    while (text.size > room && room > 0 && (text.data[room] & 0xc0) == 0x80)
        room--;
    text.size = text.size > room ? room : text.size;
    memcpy(label->text + label->size, text.data, text.size);
    label->size += text.size;
}

void sheet_head_write_row(FILE *stream, const struct screen_row *row)
{
    size_t count = row->count;

    while (count > 0 && row->cells[count - 1].text.size == 0)
        count--;
    if (count == 0)
        return;
    (void)fprintf(stream, "%" PRIu64, row->number);
    for (size_t i = 0; i < count; i++) {
        (void)putc_unlocked(',', stream);
        if (row->cells[i].text.size > 0)
            csv_write_sheet_cell(stream, row->cells[i].text);
    }
    (void)putc_unlocked('\n', stream);
}

static size_t count_filled(const struct screen_row *row)
{
    size_t filled = 0;

    for (size_t i = 0; i < row->count; i++)
        filled += row->cells[i].text.size > 0;
    return filled;
}

static bool has_address(const struct screen_row *row)
{
    for (size_t i = 0; i < row->count; i++)
        if (row->cells[i].text.size > 0 &&
            memchr(row->cells[i].text.data, '@', row->cells[i].text.size) != NULL)
            return true;
    return false;
}

/* --- a header of several rows ------------------------------------------------------------- */

/* The labels of a tall header: a group, such as "Name", over its parts, such as "First". */
struct tall {
    bool divided[GRID_COLUMNS]; /* a lower row may have a label of its own */
    struct sheet_label groups[GRID_COLUMNS];
    struct sheet_label parts[GRID_COLUMNS];
};

/* Take a row for the top of a tall header if one of its cells is merged downward. */
static void begin_tall(struct sheet_head *head, struct tall *tall, const struct screen_row *row)
{
    uint64_t more_rows = 0;

    for (size_t i = 0; i < row->count; i++)
        more_rows = row->cells[i].more_rows > more_rows ? row->cells[i].more_rows : more_rows;
    if (more_rows == 0 || more_rows >= TALL_ROWS_MAX || count_filled(row) < 2 ||
        has_address(row))
        return;
    memset(tall, 0, sizeof *tall);
    head->tall_first = row->number;
    head->tall_last = row->number + more_rows;
    head->tall_count = 0;
    for (size_t i = 0; i < GRID_COLUMNS; i++)
        tall->divided[i] = true;
    for (size_t i = 0; i < row->count; i++) {
        const struct screen_cell *cell = &row->cells[i];

        for (size_t x = i; cell->text.size > 0 && x <= i + cell->more_columns; x++) {
            tall->divided[x] = cell->more_columns > 0 || cell->more_rows > 0;
            if (x == i || cell->more_rows < more_rows)
                sheet_label_add(&tall->groups[x], cell->text);
            head->tall_count = x + 1;
        }
    }
}

/* Add a lower row.  Return false if it shows that the rows are members and no header. */
static bool continue_tall(struct sheet_head *head, struct tall *tall,
                          const struct screen_row *row)
{
    for (size_t i = 0; i < row->count; i++) {
        const struct screen_cell *cell = &row->cells[i];

        if (cell->text.size == 0 || cell->continued)
            continue;
        if (!tall->divided[i])
            return false;
        for (size_t x = i; x <= i + cell->more_columns; x++) {
            sheet_label_add(&tall->groups[x], sheet_label_text(&tall->parts[x]));
            tall->parts[x].size = 0;
            sheet_label_add(&tall->parts[x], cell->text);
            head->tall_count = x < head->tall_count ? head->tall_count : x + 1;
        }
    }
    return !has_address(row);
}

static enum column_holds holds_of(const struct import *import, struct slice label)
{
    enum column_holds holds;

    if (label.size == 0)
        return HOLDS_OWN;
    if (secrets_named(label))
        return HOLDS_NOTHING;
    return import->map != NULL && map_find(import->map, label, &holds)
               ? holds
               : header_meaning(label).holds;
}

static bool is_exact(struct slice label)
{
    return header_meaning(label).match == HEADER_EXACT;
}

static bool is_repeated(const struct sheet_head *head, const struct tall *tall, size_t column)
{
    for (size_t i = 0; i < head->tall_count; i++)
        if (i != column &&
            slice_equal(
                sheet_label_text(&tall->parts[column]),
                sheet_label_text(tall->parts[i].size > 0 ? &tall->parts[i] : &tall->groups[i])))
            return true;
    return false;
}

/* Name each column "First Name" if that is known, else by its part if that is known, unique
 * and not about another person, else by its group and its part. */
static void end_tall(struct sheet_head *head, const struct tall *tall)
{
    for (size_t i = 0; i < head->tall_count; i++) {
        const struct slice part = sheet_label_text(&tall->parts[i]);
        struct sheet_label *label = &head->tall_labels[i];
        struct sheet_label turned = tall->parts[i];

        *label = tall->groups[i];
        sheet_label_add(label, part);
        sheet_label_add(&turned, sheet_label_text(&tall->groups[i]));
        if (part.size == 0 || is_exact(sheet_label_text(label)))
            continue;
        if (is_exact(sheet_label_text(&turned)))
            *label = turned;
        else if (header_meaning(part).holds != HOLDS_OWN && !is_repeated(head, tall, i) &&
                 !vocabulary_within("other_person", sheet_label_text(&tall->groups[i])))
            *label = tall->parts[i];
    }
}

static bool has_key_name(const struct import *import, const struct screen_row *row)
{
    for (size_t i = 0; i < row->count; i++)
        if (row->cells[i].text.size > 0 &&
            input_names_column(import, row->cells[i].text) == CSV_KEY_NAME)
            return true;
    return false;
}

/* Look for a tall header, down to the first row that is an ordinary header or a member. */
static enum status find_tall(const struct import *import, struct screen *screen,
                             struct sheet_head *head, struct tall *tall)
{
    struct screen_row *row;
    enum status status = OK;

    for (int i = 0; i < SHEET_HEAD_ROWS && (status = screen_next(screen, &row)) == OK; i++) {
        if (head->tall_first == 0) {
            begin_tall(head, tall, row);
            if (head->tall_first == 0 && count_filled(row) > 1 &&
                (count_filled(row) > 2 || has_key_name(import, row)))
                break;
        } else if (row->number > head->tall_last)
            break;
        else if (!continue_tall(head, tall, row)) {
            head->tall_first = head->tall_last = 0;
            break;
        }
    }
    if (head->tall_first != 0)
        end_tall(head, tall);
    return status == NOT_FOUND ? OK : status;
}

bool sheet_head_combine(const struct sheet_head *head, struct screen_row *row)
{
    if (row->number != head->tall_first)
        return row->number < head->tall_first || row->number > head->tall_last;
    for (size_t i = 0; i < head->tall_count; i++) {
        if (i >= row->count)
            row->cells[i] = (struct screen_cell){ 0 };
        row->cells[i].text = sheet_label_text(&head->tall_labels[i]);
        if (i + 1 < head->tall_count && head->tall_labels[i + 1].size > 0)
            row->cells[i].more_columns = 0;
    }
    row->count = head->tall_count;
    return true;
}

/* --- the header --------------------------------------------------------------------------- */

static void count_rows(struct csv_reader *reader, struct sheet_head *head)
{
    const struct csv_row *row;

    while (csv_reader_next(reader, &row) == OK) {
        size_t filled = 0;
        bool address = false;

        for (size_t i = 0; i < row->count; i++) {
            filled += row->cells[i].size > 0;
            address |= row->cells[i].size > 0 &&
                       memchr(row->cells[i].data, '@', row->cells[i].size) != NULL;
        }
        head->rows++;
        head->full_rows += filled > 1;
        head->address_rows += address;
    }
}

/* A header that cannot be read is reported later, when the whole sheet is opened. */
static enum status take_header(const struct import *import, struct slice text,
                               struct sheet_head *head)
{
    const struct csv_source source = { blocks_read_slice, &text };
    CLEANUP(csv_reader_close) struct csv_reader *reader = NULL;
    char reason[CSV_REASON_SIZE];
    const struct csv_row *header;
    const enum status status =
        csv_reader_open(&source, true, input_names_column, import, &reader, reason);

    head->line = head->count = head->known = head->rows = head->full_rows = head->address_rows =
        0;
    head->has_key = false;
    head->kind[0] = '\0';
    memset(head->holds, 0, sizeof head->holds);
    memset(head->labels, 0, sizeof head->labels);
    if (status != OK)
        return status == NO_MEMORY ? status : OK;
    header = csv_reader_header(reader);
    known_lists_kind(header, COLUMN_NONE, head->kind);
    if (rows_set_header(import->map, reader) == NO_MEMORY)
        return NO_MEMORY;
    head->line = csv_reader_has_header(reader) ? header->line : 0;
    head->count = header->count;
    for (size_t i = 0; i < header->count; i++) {
        const struct slice label = columns_cell(header, i);

        sheet_label_add(&head->labels[i], label);
        head->holds[i] = holds_of(import, label);
        head->known += head->holds[i] != HOLDS_OWN;
        head->has_key |= label.size > 0 && input_names_column(import, label) == CSV_KEY_NAME;
    }
    count_rows(reader, head);
    return OK;
}

static enum status find_header(const struct import *import, struct grid *grid,
                               const struct grid_sheet *sheet, bool with_hidden,
                               struct sheet_head *head)
{
    CLEANUP(screen_close) struct screen *screen = NULL;
    struct screen_row *row;
    enum status status;
    char *text = NULL;
    size_t size = 0;
    FILE *stream;

    if ((status = screen_open(grid, sheet, &screen)) != OK)
        return status;
    if ((stream = open_memstream(&text, &size)) == NULL)
        return NO_MEMORY;
    for (int rows = 0; rows < SHEET_HEAD_ROWS && (status = screen_next(screen, &row)) == OK;)
        if (sheet_head_combine(head, row) && (with_hidden || !row->hidden)) {
            sheet_head_write_row(stream, row);
            rows++;
        }
    if (fclose(stream) != 0)
        status = NO_MEMORY;
    if (status == OK || status == NOT_FOUND)
        status = take_header(import, slice_of(text, size), head);
    free(text);
    return status;
}

enum status sheet_head_read(const struct import *import, struct grid *grid,
                            const struct grid_sheet *sheet, struct sheet_head *head)
{
    CLEANUP(screen_close) struct screen *screen = NULL;
    struct tall *tall = malloc(sizeof *tall);
    enum status status = tall == NULL ? NO_MEMORY : screen_open(grid, sheet, &screen);

    head->tall_first = head->tall_last = 0;
    if (status == OK)
        status = find_tall(import, screen, head, tall);
    free(tall);
    if (status == OK)
        status = find_header(import, grid, sheet, false, head);
    /* A hidden row is the header only if no visible row is. */
    if (status == OK && !head->has_key &&
        (status = find_header(import, grid, sheet, true, head)) == OK && !head->has_key)
        status = find_header(import, grid, sheet, false, head);
    return status;
}
