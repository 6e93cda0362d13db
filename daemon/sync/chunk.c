/* SPDX-License-Identifier: MPL-2.0 */
/* chunk.c - Encode the next chunk of a feed's rows (R12.5, R12.6). */
#include "daemon/sync/chunk.h"
#include "daemon/io/store.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

/* Encode the rows after *reached until the chunk is full. */
static enum status fill(struct node *node, struct mp_writer *rows, uint32_t generation,
                        unsigned tiers, size_t fill_size, uint64_t *reached,
                        struct chunk_result *out)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct store_txn *txn = turn_read(node);
    struct change change;
    enum status status;

    if (txn == NULL)
        return node->turn->error;
    if ((status = store_cursor_open(txn, generation, tiers, *reached, &cursor)) != OK)
        return status;
    *out = (struct chunk_result){ .more = true };
    while (out->rows < node->self->config.chunk_changes_max && rows->size < fill_size) {
        if ((status = store_cursor_next(&cursor, &change)) == NOT_FOUND) {
            out->more = false;
            break;
        }
        if (status != OK)
            return status;
        *reached = change.seq;
        if ((change.tiers & tiers) != tiers)
            continue;
        change_write(rows, &change, tiers);
        out->rows++;
    }
    return rows->status;
}

/* Encode the rows into a separate buffer, because their count precedes them in the message. */
enum status chunk_write(struct node *node, struct mp_writer *writer,
                        const struct wire_changes *about, uint32_t generation,
                        const struct signed_head *head, size_t fill_size, uint64_t *reached,
                        struct chunk_result *out)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };
    enum status status;

    mp_writer_init_heap(&rows, EVENT_SIZE_MAX);
    status = fill(node, &rows, generation, about->tiers, fill_size, reached, out);
    if (status != OK)
        return status;
    wire_write_changes_begin(writer, about, out->rows);
    mp_write_part(writer, &rows);
    wire_write_changes_end(
        writer, out->more && !BUG(EVERY_CHUNK_ENDS) ? SLICE_NONE : signed_head_bytes(head));
    return OK;
}
