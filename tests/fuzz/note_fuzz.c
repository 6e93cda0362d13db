/* SPDX-License-Identifier: MPL-2.0 */
/* note_fuzz.c - Read any bytes as a member's note of replaced values, and add an edit to it.
 *
 * The note must then recognize the replaced value, and still fit into its limit. */
#include <string.h>

#include "fuzz.h"
#include "proto/members/replaced.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t id[ID_SIZE] = { 1 };
    static struct replaced note, again;
    static uint8_t bytes[REPLACED_SIZE_MAX];
    const struct slice field = slice_of_text("city");
    const struct slice old = slice_of_text("Lyon");
    const struct slice now = slice_of_text("Nice");
    struct mp_writer writer;

    replaced_read(id, slice_of(data, size), &note);
    ASSERT(note.count <= REPLACED_MAX);
    replaced_agree(&note, field, slice_of_text("list"), size % 2 == 0);
    replaced_add(&note, field, old, now);
    ASSERT(replaced_find(&note, slice_of_text("list"), field, old, now) == CELL_STALE);
    mp_writer_init(&writer, bytes, sizeof bytes);
    replaced_write(&note, &writer);
    ASSERT(writer.status == OK);
    replaced_read(id, mp_writer_bytes(&writer), &again);
    ASSERT(again.count == note.count &&
           memcmp(again.entries, note.entries, note.count * sizeof note.entries[0]) == 0);
    return 0;
}
