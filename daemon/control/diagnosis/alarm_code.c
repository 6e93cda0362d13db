/* SPDX-License-Identifier: MPL-2.0 */
/* alarm_code.c - Encode an alarm or a notice, with the level of its code. */
#include "daemon/control/diagnosis/alarm_code.h"
#include "daemon/control/request.h"

#include <stdarg.h>
#include <stdio.h>

#define TEXT_SIZE (4 * CONTROL_TEXT_SIZE + RECOVERED_IDS_MAX * (UUID_TEXT_SIZE + 1))

static const struct {
    const char *code;
    const char *level;
    const char *mild; /* the level if the caller sets `mild` */
} levels[] = {
#include "daemon/control/alarm_levels.h"
};

static const char *level_of(struct alarm_code code)
{
    size_t i = 0;

    while (i < COUNT_OF(levels) && strcmp(levels[i].code, code.code) != 0)
        i++;
    ASSERT(i < COUNT_OF(levels));
    const char *level = code.mild ? levels[i].mild : levels[i].level;

    return strcmp(level, "notice") == 0 ? NULL : level;
}

static void write_if_set(struct mp_writer *writer, const char *key, const char *text)
{
    if (text != NULL)
        mp_write_key_text(writer, key, text);
}

void alarm_add(struct listing *list, struct alarm_code code, const char *remedy,
               const char *format, ...)
{
    struct mp_writer *writer = listing_add(list);
    char text[TEXT_SIZE];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "code", code.code);
    write_if_set(writer, "level", level_of(code));
    mp_write_key_text(writer, "remedy", remedy);
    mp_write_key_text(writer, "text", text);
    mp_write_text(writer, "values");
    const size_t values = mp_map_begin(writer);
    write_if_set(writer, "cause", code.cause);
    write_if_set(writer, "chapter", code.chapter);
    if (code.count != 0)
        mp_write_key_uint(writer, "count", code.count);
    write_if_set(writer, "date", code.date);
    write_if_set(writer, "member", code.member);
    write_if_set(writer, "name", code.name);
    mp_map_end(writer, values);
    mp_map_end(writer, map);
}
