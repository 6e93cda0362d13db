/* SPDX-License-Identifier: MPL-2.0 */
/* step.h - Send a long delta in steps that each end at a head (R12.20).
 *
 * A requester can neither use nor pass on staged rows before the last chunk, and it must
 * store them twice. On a fast link, sync/serve.c therefore sends a large import in
 * about the pieces in which the origin signed it. */
#ifndef CHAPTERD_SYNC_STEP_H
#define CHAPTERD_SYNC_STEP_H

#include "proto/head.h"
#include "proto/wire.h"

struct node;

struct step {
    uint32_t generation;
    uint64_t from, to; /* it has a row for each sequence number in (from, to] */
    struct signed_head head;
};

/* Find the furthest stored head that one message can reach from `reached`. `about` describes
 * the answer's next chunk. Its earlier chunks must have had a row for each sequence number. */
bool step_find(struct node *node, const struct wire_changes *about, uint32_t generation,
               uint64_t reached, struct step *out);
/* Write the step as a `changes` message, in the turn that found it. */
enum status step_write(struct node *node, struct mp_writer *writer,
                       const struct wire_changes *about, const struct step *step) MUST_CHECK;

#endif
