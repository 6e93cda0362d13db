/* SPDX-License-Identifier: MPL-2.0 */
/* lines.h - Split a file into numbered lines, using one fixed buffer.
 *
 * The CSV reader takes its input from this module.  Lines end with LF, CRLF or CR.  A line that
 * is longer than the buffer is returned in pieces. */
#ifndef CHAPTERCTL_LINES_H
#define CHAPTERCTL_LINES_H

#include "client/csv/row.h"

#define CSV_BUFFER_SIZE (64 * 1024)

struct csv_lines {
    struct csv_source source;
    uint64_t offset;     /* of buffer[0] in the source */
    uint64_t line;       /* of the next byte; the reader takes back the lines within a cell */
    uint64_t piece_line; /* of the piece taken last */
    size_t at;
    size_t filled;
    bool end; /* the buffer reaches the end of the source */
    uint8_t buffer[CSV_BUFFER_SIZE];
};

struct csv_piece {
    const uint8_t *data;
    size_t size;
    size_t text_size; /* without the line's end */
    bool ends_line;
};

/* Fill the buffer.  May return IO with errno. */
enum status csv_lines_fill(struct csv_lines *lines) MUST_CHECK;
/* Take the next line or piece of a line, which is valid until the next call.  Return NOT_FOUND
 * at the end, or IO. */
enum status csv_lines_take(struct csv_lines *lines, struct csv_piece *out_piece) MUST_CHECK;
/* Seek to the given line, which starts at offset. */
void csv_lines_seek(struct csv_lines *lines, uint64_t offset, uint64_t line);
/* Return the source offset of the next byte. */
uint64_t csv_lines_offset(const struct csv_lines *lines);

#endif
