/* SPDX-License-Identifier: MPL-2.0 */
/* cells.c - Set up the libcsv parser and store the cells that it produces. */
#include "client/csv/cells.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#include "client/base/language.h"

#define GROWTH 1024

static void *bounded_realloc(void *old, size_t size)
{
    return size > CSV_CELL_SIZE_MAX ? NULL : realloc(old, size);
}

void csv_cells_end(struct csv_reader *reader)
{
    if (reader->parsing)
        csv_free(&reader->parser);
    reader->parsing = false;
}

enum status csv_cells_begin(struct csv_reader *reader)
{
    csv_cells_end(reader);
    if (csv_init(&reader->parser, CSV_STRICT | CSV_STRICT_FINI) != 0)
        return NO_MEMORY;
    csv_set_delim(&reader->parser, (unsigned char)reader->separator);
    csv_set_realloc_func(&reader->parser, bounded_realloc);
    csv_set_blk_size(&reader->parser, GROWTH);
    reader->parsing = true;
    return OK;
}

void csv_cells_mark_broken(struct csv_row *row, const char *reason)
{
    if (row->broken[0] == '\0')
        (void)snprintf(row->broken, sizeof row->broken, "%s", language_text(reason));
}

static void mark_cell(struct csv_row *row, const char *reason)
{
    if (row->broken[0] == '\0')
        (void)snprintf(row->broken, sizeof row->broken, _("column %zu %s"), row->count,
                       language_text(reason));
}

void csv_cells_take(struct csv_reader *reader, const void *data, size_t size)
{
    struct csv_row *row = &reader->row;

    if (row->count == CSV_COLUMNS_MAX) {
        csv_cells_mark_broken(row, N_("the row has more than 512 columns"));
        return;
    }
    if (size > CSV_ROW_SIZE_MAX - reader->cells_size) {
        csv_cells_mark_broken(row, N_("the row is larger than 64 KiB"));
        return;
    }
    row->cells[row->count] = slice_of(reader->cells + reader->cells_size, size);
    if (size > 0)
        memcpy(reader->cells + reader->cells_size, data, size);
    reader->cells_size += size;
    row->count++;
    if (size > 0 && memchr(data, '\0', size) != NULL)
        mark_cell(row, N_("contains a NUL byte"));
    else if (size > 0 && u8_check(data, size) != NULL)
        mark_cell(row, N_("is not valid UTF-8"));
}
