/* SPDX-License-Identifier: MPL-2.0 */
/* text_add.c - Append to a string without passing the end of its buffer. */
#include "proto/base/text_add.h"
#include "chapterd/status.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

bool text_add(char *text, size_t size, const char *format, ...)
{
    const size_t used = strnlen(text, size);
    va_list arguments;
    int added;

    ASSERT(used < size);
    va_start(arguments, format);
    added = vsnprintf(text + used, size - used, format, arguments);
    va_end(arguments);
    return added >= 0 && (size_t)added < size - used;
}

bool text_add_item(char *list, size_t size, const char *separator, const char *item)
{
    return text_add(list, size, "%s%s", list[0] == '\0' ? "" : separator, item);
}
