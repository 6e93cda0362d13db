/* SPDX-License-Identifier: MPL-2.0 */
/* boxes.h - Purge the sealed boxes of finished transfers, once for a whole batch (R24.9).
 *
 * Moving the horizon makes every node compact its store.  schedule.c shows this module every
 * transfer record in a pass, and the module decides when the horizon moves.  The records are
 * the only state, so a purge that is owed survives a crash or a restore. */
#ifndef CHAPTERD_TRANSFERS_BOXES_H
#define CHAPTERD_TRANSFERS_BOXES_H

#include "proto/transfer.h"

struct node;

struct boxes {
    /* What the running pass has found. */
    bool any_left;
    uint64_t removed_seq;
    uint8_t
        incoming[TRANSFER_PAIR_SIZE]; /* the end of an id that was of an incoming transfer */
    /* The purge that is owed. */
    uint64_t owed_seq; /* 0: none */
    int64_t first_ms;  /* when it was first noticed */
    int64_t due_ms;
};

void boxes_begin_pass(struct boxes *boxes);
/* Examine this node's transfer record or tombstone with that id. */
void boxes_note(struct node *node, struct boxes *boxes, const uint8_t id[ID_SIZE]);
void boxes_end_pass(struct node *node, struct boxes *boxes);
/* Move the horizon if that is due. */
void boxes_turn(struct node *node, struct boxes *boxes);
int64_t boxes_next_ms(const struct boxes *boxes);

#endif
