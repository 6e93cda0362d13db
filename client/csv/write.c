/* SPDX-License-Identifier: MPL-2.0 */
/* write.c - Quote and guard cells so that reader.c and csv_restore() return them unchanged. */
#include "client/csv/write.h"

#include <stdio.h>
#include <string.h>

/* Check whether a text needs a leading '. Existing leading ' are skipped, because a text that
 * starts with '= needs one too.  Otherwise csv_restore() would return only the =. */
static bool needs_mark(struct slice text)
{
    static const char begins[] = { '=', '+', '-', '@', '\t', '\r' };
    size_t at = 0;

    while (at < text.size && text.data[at] == '\'')
        at++;
    return at < text.size && memchr(begins, text.data[at], sizeof begins) != NULL;
}

struct slice csv_restore(struct slice cell)
{
    if (cell.size > 1 && cell.data[0] == '\'' && needs_mark(cell))
        return slice_of(cell.data + 1, cell.size - 1);
    return cell;
}

static bool is_blank(uint8_t byte)
{
    return byte == ' ' || byte == '\t';
}

/* Detect a byte order mark.  Unquoted at the start of a file, it would be read as the file's
 * own mark. */
static bool has_byte_order_mark(struct slice text)
{
    return text.size >= 3 && memcmp(text.data, "\xef\xbb\xbf", 3) == 0;
}

static bool needs_quotes(char separator, struct slice text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] == (uint8_t)separator || text.data[i] == '"' || text.data[i] == '\r' ||
            text.data[i] == '\n')
            return true;
    return has_byte_order_mark(text) ||
           (text.size > 0 && (is_blank(text.data[0]) || is_blank(text.data[text.size - 1])));
}

void csv_write_cell(FILE *stream, char separator, struct slice text)
{
    const bool quoted = needs_quotes(separator, text);

    if (quoted)
        (void)putc('"', stream);
    if (needs_mark(text))
        (void)putc('\'', stream);
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '"')
            (void)putc('"', stream);
        (void)putc(text.data[i], stream);
    }
    if (quoted)
        (void)putc('"', stream);
}
