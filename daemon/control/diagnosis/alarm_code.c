/* SPDX-License-Identifier: MPL-2.0 */
/* alarm_code.c - Encode an alarm or a notice. */
#include "daemon/control/diagnosis/alarm_code.h"

static void write_if_set(struct mp_writer *writer, const char *key, const char *text)
{
    if (text != NULL)
        mp_write_key_text(writer, key, text);
}

void alarm_code_write(struct mp_writer *writer, struct alarm_code code, const char *level,
                      const char *text, const char *remedy)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "code", code.code);
    write_if_set(writer, "level", level);
    mp_write_key_text(writer, "remedy", remedy);
    mp_write_key_text(writer, "text", text);
    mp_write_text(writer, "values");
    const size_t values = mp_map_begin(writer);
    write_if_set(writer, "chapter", code.chapter);
    if (code.count != 0)
        mp_write_key_uint(writer, "count", code.count);
    write_if_set(writer, "date", code.date);
    write_if_set(writer, "member", code.member);
    write_if_set(writer, "name", code.name);
    mp_map_end(writer, values);
    mp_map_end(writer, map);
}
