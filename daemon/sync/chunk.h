/* SPDX-License-Identifier: MPL-2.0 */
/* chunk.h - Encode the next batch of a chapter's records as one message (R12.5, R12.6).
 *
 * sync/serve.c calls this to answer a peer's fetch request. control/node/follow.c calls it for
 * local programs that follow the changes. */
#ifndef CHAPTERD_SYNC_CHUNK_H
#define CHAPTERD_SYNC_CHUNK_H

#include "proto/head.h"
#include "proto/wire.h"

struct node;

struct chunk_result {
    size_t rows;
    bool more; /* this was not the last chunk */
};

/* Write a `changes` message with the generation's rows after *reached, up to fill_size bytes,
 * and advance *reached. `about` has the fields that precede the rows. After the last row, end
 * the message with `head`. */
enum status chunk_write(struct node *node, struct mp_writer *writer,
                        const struct wire_changes *about, uint32_t generation,
                        const struct signed_head *head, size_t fill_size, uint64_t *reached,
                        struct chunk_result *out) MUST_CHECK;

#endif
