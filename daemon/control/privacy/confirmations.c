/* SPDX-License-Identifier: MPL-2.0 */
/* confirmations.c - Write the lists of an erasure's progress. */
#include "daemon/control/privacy/confirmations.h"

void confirmations_write_codes(struct mp_writer *writer, const char *key,
                               const char (*codes)[CODE_SIZE], size_t count)
{
    mp_write_text(writer, key);
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_text(writer, codes[i]);
}

void confirmations_write_databases(struct mp_writer *writer, const struct erase_report *report)
{
    mp_write_text(writer, "databases");
    mp_write_array(writer, report->database_count);
    for (size_t i = 0; i < report->database_count; i++) {
        const size_t map = mp_map_begin(writer);
        mp_write_key_text(writer, "name", report->databases[i].name);
        mp_write_key_text(writer, "node", report->databases[i].node);
        mp_map_end(writer, map);
    }
}
