/* SPDX-License-Identifier: MPL-2.0 */
/* rolls.h - who of the own members was eligible on a day.  It never leaves this node
 * (R23.19). */
#ifndef CHAPTERD_DAYS_ROLLS_H
#define CHAPTERD_DAYS_ROLLS_H

#include "proto/roll.h"

struct node;

#define ROLL_KEPT_DAYS 400
#define ROLL_BLOCK 256 /* places that are stored together; a power of two, so a subtree */

/* As it is stored. */
struct roll_place {
    uint8_t kind; /* KIND_NONE: erased; then id is zeros, and token is the leaf */
    uint8_t id[ID_SIZE];
    uint8_t token[ROLL_TOKEN_SIZE];
};

struct roll_block {
    uint8_t root[HASH_SIZE];
    struct roll_place places[ROLL_BLOCK];
    size_t count;
};

/* Draws a token for each active member that was just counted, and gives the tally its root. */
enum status rolls_freeze(struct node *node, struct tally_record *record) MUST_CHECK;
/* NOT_FOUND beyond the last. */
enum status rolls_get_block(struct node *node, int32_t date, size_t index,
                            struct roll_block *out) MUST_CHECK;
/* MISMATCH: the roll that the tally names is not here.  With an id also that member's line;
 * NOT_FOUND: it is not on the roll. */
enum status rolls_prove(struct node *node, const struct tally *tally, const uint8_t *id,
                        struct roll_line *out) MUST_CHECK;

/* Both within a turn that writes. */
enum status rolls_forget_erased(struct node *node) MUST_CHECK;
enum status rolls_forget_old(struct node *node, int32_t today) MUST_CHECK;

#endif
