/* SPDX-License-Identifier: MPL-2.0 */
/* newest_first.c - Read and write a cursor that is a decimal number. */
#include "daemon/control/newest_first.h"
#include "daemon/control/form.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define CURSOR_SIZE 24

enum status newest_first_read(struct request *request, struct newest_first *out_page)
{
    const struct argument *cursor = ARGUMENT(request, cursor);
    const struct argument *limit = ARGUMENT(request, limit);
    char text[CURSOR_SIZE];
    char *end = text;

    *out_page = (struct newest_first){ UINT64_MAX, CONTROL_PAGE_ROWS_MAX };
    if (limit->given && limit->number == 0)
        return form_wrong(request, "limit", "must be at least 1");
    if (limit->given && limit->number < out_page->limit)
        out_page->limit = (size_t)limit->number;
    if (cursor->given && slice_copy_text(cursor->text, text, sizeof text))
        out_page->before = strtoull(text, &end, 10);
    if (cursor->given && (end == text || *end != '\0'))
        return form_wrong(request, "cursor", "is not valid for this command");
    return OK;
}

void newest_first_write_cursor(struct mp_writer *writer, const struct newest_first *page)
{
    char text[CURSOR_SIZE];

    (void)snprintf(text, sizeof text, "%" PRIu64, page->before);
    mp_write_key_text(writer, "cursor", text);
}
