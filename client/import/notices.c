/* SPDX-License-Identifier: MPL-2.0 */
/* notices.c - Store notices in a spool, because every row may have one. */
#include "client/import/notices.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistr.h>

#include "client/base/language.h"

enum part { PART_COLUMN, PART_CODE, PART_TEXT, PART_FIELD, PART_FILE, PART_HERE, PARTS };

/* Precedes the NUL-terminated parts of a notice. */
struct header {
    uint64_t line;
    uint32_t has_column;
    uint32_t size;
};

/* Remove invalid or truncated UTF-8, which quoted values may contain.  Return the size,
 * including the NUL. */
static size_t end_whole(char *text)
{
    uint8_t *at = (uint8_t *)text;

    while ((at = (uint8_t *)(uintptr_t)u8_check(at, strlen((char *)at))) != NULL)
        memmove(at, at + 1, strlen((char *)at));
    return strlen(text) + 1;
}

static void add_parts(struct notices *notices, struct header header,
                      const struct slice parts[PARTS])
{
    char texts[PARTS][NOTICE_TEXT_SIZE];
    size_t sizes[PARTS];

    for (size_t i = 0; i < PARTS; i++) {
        const size_t size = MIN(parts[i].size, NOTICE_TEXT_SIZE - 1);

        if (size > 0)
            memcpy(texts[i], parts[i].data, size);
        texts[i][size] = '\0';
        sizes[i] = end_whole(texts[i]);
        header.size += (uint32_t)sizes[i];
    }
    notices->status = spool_add(&notices->spool, &header, sizeof header);
    for (size_t i = 0; i < PARTS && notices->status == OK; i++)
        notices->status = spool_add(&notices->spool, texts[i], sizes[i]);
    notices->count += notices->status == OK;
}

/* notice->text is not used. */
__attribute__((format(printf, 3, 0))) static void add(struct notices *notices,
                                                      const struct notice *notice,
                                                      const char *format, va_list arguments)
{
    if (notices->status != OK)
        return;
    char *text = language_format(format, arguments);

    if (text == NULL) {
        notices->status = NO_MEMORY;
        return;
    }
    const struct slice parts[PARTS] = {
        [PART_COLUMN] = slice_of_text(notice->column == NULL ? "" : notice->column),
        [PART_CODE] = slice_of_text(notice->code),
        [PART_TEXT] = slice_of_text(text),
        [PART_FIELD] = slice_of_text(notice->cell.field == NULL ? "" : notice->cell.field),
        [PART_FILE] = notice->cell.file,
        [PART_HERE] = notice->cell.here
    };

    add_parts(notices, (struct header){ notice->line, notice->column != NULL, 0 }, parts);
    free(text);
}

void notices_add(struct notices *notices, uint64_t line, const char *column, const char *code,
                 const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    add(notices, &(struct notice){ .line = line, .column = column, .code = code }, format,
        arguments);
    va_end(arguments);
}

void notices_add_cell(struct notices *notices, uint64_t line, const char *column,
                      const char *code, const struct notice_cell *cell, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    add(notices,
        &(struct notice){ .line = line, .column = column, .code = code, .cell = *cell }, format,
        arguments);
    va_end(arguments);
}

enum status notices_next(struct notices *notices, uint64_t *offset, struct notice *out_notice)
{
    const uint8_t *bytes = NULL;
    struct header header;
    const char *parts[PARTS];
    enum status status;

    if (notices->status != OK)
        return notices->status;
    if (*offset == notices->spool.size)
        return NOT_FOUND;
    if ((status = spool_get(&notices->spool, *offset, sizeof header, &bytes)) != OK)
        return status;
    memcpy(&header, bytes, sizeof header);
    status = spool_get(&notices->spool, *offset + sizeof header, header.size, &bytes);
    if (status != OK)
        return status;
    *offset += sizeof header + header.size;
    for (size_t i = 0; i < PARTS; i++)
        parts[i] = i == 0 ? (const char *)bytes : parts[i - 1] + strlen(parts[i - 1]) + 1;
    *out_notice =
        (struct notice){ .line = header.line,
                         .column = header.has_column ? parts[PART_COLUMN] : NULL,
                         .code = parts[PART_CODE],
                         .text = parts[PART_TEXT],
                         .cell = { parts[PART_FIELD][0] == '\0' ? NULL : parts[PART_FIELD],
                                   slice_of_text(parts[PART_FILE]),
                                   slice_of_text(parts[PART_HERE]) } };
    return OK;
}

void notices_done(struct notices *notices)
{
    spool_done(&notices->spool);
    memset(notices, 0, sizeof *notices);
}
