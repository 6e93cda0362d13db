/* SPDX-License-Identifier: MPL-2.0 */
/* chunk.h - the next piece of a feed's rows, for a peer or a local program (R12.5, R12.6). */
#ifndef CHAPTERD_SYNC_CHUNK_H
#define CHAPTERD_SYNC_CHUNK_H

#include "proto/head.h"
#include "proto/wire.h"

struct node;

/* Writes a message `changes` with the rows of number after *reached, until it is full.  about:
 * all that it says before them.  Where the rows end, it ends with head, and *out_more is
 * false. */
enum status chunk_write(struct node *node, struct mp_writer *writer,
                        const struct wire_changes *about, uint32_t generation,
                        const struct signed_head *head, uint64_t *reached,
                        bool *out_more) MUST_CHECK;

#endif
