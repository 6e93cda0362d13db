/* SPDX-License-Identifier: MPL-2.0 */
/* batch.c - Collect operations, and send them as the argument "ops". */
#include "client/import/apply/batch.h"

#define FULL_SIZE ((size_t)256 * 1024)

enum exit_code batch_add(struct batch *batch, struct slice op)
{
    if (batch->ops.size_max == 0)
        mp_writer_init_heap(&batch->ops, CONTROL_SIZE_MAX);
    mp_write_raw(&batch->ops, op);
    return ++batch->count < batch->count_max && batch->ops.size < FULL_SIZE ? EXIT_OK
                                                                            : batch_send(batch);
}

enum exit_code batch_send(struct batch *batch)
{
    CLEANUP(mp_writer_done) struct mp_writer args = {};
    struct import *import = batch->import;
    struct slice reply = SLICE_NONE;

    if (batch->count == 0)
        return EXIT_OK;
    mp_writer_init_heap(&args, CONTROL_SIZE_MAX);
    mp_write_map(&args, 1u + batch->names_file + (import->number != 0));
    if (batch->names_file) {
        mp_write_text(&args, "file");
        mp_write_str(&args, import->cells.row.file);
    }
    if (import->number != 0)
        mp_write_key_uint(&args, "import", import->number);
    mp_write_text(&args, "ops");
    mp_write_array(&args, batch->count);
    mp_write_part(&args, &batch->ops);
    mp_writer_reset(&batch->ops);
    batch->count = 0;
    if (args.status != OK)
        return state_no_memory(import);
    const enum exit_code exit_code =
        session_send_raw(import->session, batch->command, mp_writer_bytes(&args));

    return exit_code == EXIT_OK ? session_receive_raw(import->session, &reply) : exit_code;
}

void batch_done(struct batch *batch)
{
    mp_writer_done(&batch->ops);
}
