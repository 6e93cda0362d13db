/* SPDX-License-Identifier: MPL-2.0 */
/* row.h - Define a CSV row, the source that it is read from, and the size limits.
 *
 * The CSV reader, the spreadsheet readers and the import share these types. */
#ifndef CHAPTERCTL_ROW_H
#define CHAPTERCTL_ROW_H

#include <sys/types.h>

#include "chapterd/limits.h"
#include "client/base/language.h"
#include "proto/base/mp.h"

#define CSV_COLUMNS_MAX 512
#define CSV_CELL_SIZE_MAX (RECORD_SIZE_MAX + 1024) /* allows for quotes and a formula guard */
#define CSV_ROW_SIZE_MAX (64 * 1024)
#define CSV_REASON_SIZE 96
#define CSV_MEMORY (256 * 1024)

/* The reason given for a row that seems to be the rest of a broken row. */
#define CSV_REMNANT N_("seems to belong to the broken row %llu")

/* U+FFFD marks the lost part of a broken row.  A cell that contains it is not imported. */
#define CSV_LOST "\xef\xbf\xbd"

/* Reads up to size bytes at offset, as pread does: 0 at the end, -1 with errno. */
struct csv_source {
    ssize_t (*read_at)(void *context, void *buffer, size_t size, uint64_t offset);
    void *context;
};

/* The cells belong to the reader and are valid until it reads the next row. */
struct csv_row {
    /* The number that a spreadsheet shows beside the row, however many lines its cells have.
     * For the line of the file, see csv_reader_find(). */
    uint64_t line;
    /* Why the row is malformed, or "".  A malformed row has the cells that could be read. */
    char broken[CSV_REASON_SIZE];
    size_t count;
    struct slice cells[CSV_COLUMNS_MAX];
};

/* How well a cell matches a known column name. */
enum csv_name { CSV_UNKNOWN, CSV_NAME, CSV_KEY_NAME /* every list has such a column */ };
typedef enum csv_name csv_is_name(const void *context, struct slice cell);

#endif
