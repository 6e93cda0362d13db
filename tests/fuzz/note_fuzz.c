/* SPDX-License-Identifier: MPL-2.0 */
/* note_fuzz.c - Read any bytes as a member's note, and add a list's cell and an edit to it.
 *
 * The note must then have both, and still fit into its limit. */
#include "fuzz.h"
#include "proto/members/base.h"

static struct slice encode(const struct base *note, uint8_t bytes[BASE_SIZE_MAX + 8])
{
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, BASE_SIZE_MAX + 8);
    base_write(note, &writer);
    ASSERT(writer.status == OK);
    return mp_writer_bytes(&writer);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t id[ID_SIZE] = { 1 };
    static struct base note, row, again;
    static uint8_t bytes[2][BASE_SIZE_MAX + 8];
    const struct slice field = slice_of_text("city");
    const struct slice old = slice_of_text("Lyon");
    const uint32_t list = base_key(slice_of_text("list"));

    base_read(id, slice_of(data, size), &note);
    row.count = 1;
    row.cells[0] = (struct base_cell){ .field = base_key(field), .said = base_hash(0, old) };
    base_set_list(&note, list, &row);
    struct base_former former = base_former_of(&note, field, old);

    former.until_ms = 1;
    base_add_former(&note, former);
    const struct slice written = encode(&note, bytes[0]);

    base_read(id, written, &again);
    const struct base_cell *cell = base_find(&again, list, field);

    ASSERT(cell != NULL && cell->said == row.cells[0].said);
    ASSERT(base_replaced_ms(&again, field, old) == 1);
    ASSERT(slice_equal(encode(&again, bytes[1]), written));
    return 0;
}
