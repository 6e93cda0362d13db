/* SPDX-License-Identifier: MPL-2.0 */
/* notices.c - Store notices in a spool, because every row may have one. */
#include "client/import/notices.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistr.h>

#include "client/base/language.h"

/* Precedes the three NUL-terminated texts of a notice: column, code and text. */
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

void notices_add(struct notices *notices, uint64_t line, const char *column, const char *code,
                 const char *format, ...)
{
    char texts[3][NOTICE_TEXT_SIZE];
    struct header header = { line, column != NULL, 0 };
    size_t sizes[3];
    va_list arguments;
    char *text;

    if (notices->status != OK)
        return;
    (void)snprintf(texts[0], sizeof texts[0], "%s", column == NULL ? "" : column);
    (void)snprintf(texts[1], sizeof texts[1], "%s", code);
    va_start(arguments, format);
    text = language_format(format, arguments);
    va_end(arguments);
    if (text == NULL) {
        notices->status = NO_MEMORY;
        return;
    }
    (void)snprintf(texts[2], sizeof texts[2], "%s", text);
    free(text);
    for (size_t i = 0; i < 3; i++) {
        sizes[i] = end_whole(texts[i]);
        header.size += (uint32_t)sizes[i];
    }
    notices->status = spool_add(&notices->spool, &header, sizeof header);
    for (size_t i = 0; i < 3 && notices->status == OK; i++)
        notices->status = spool_add(&notices->spool, texts[i], sizes[i]);
    notices->count += notices->status == OK;
}

enum status notices_next(struct notices *notices, uint64_t *offset, struct notice *out_notice)
{
    const uint8_t *bytes = NULL;
    struct header header;
    const char *column;
    const char *code;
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
    column = (const char *)bytes;
    code = column + strlen(column) + 1;
    *out_notice = (struct notice){ header.line, header.has_column ? column : NULL, code,
                                   code + strlen(code) + 1 };
    return OK;
}

void notices_done(struct notices *notices)
{
    spool_done(&notices->spool);
    memset(notices, 0, sizeof *notices);
}
