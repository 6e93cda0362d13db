/* SPDX-License-Identifier: MPL-2.0 */
/* apply.h - the one path by which changes become rows: judge first, then put. */
#ifndef CHAPTERD_RECORDS_APPLY_H
#define CHAPTERD_RECORDS_APPLY_H

#include "chapterd/limits.h"
#include "proto/mp.h"

struct change;
struct head;
struct node;
struct row_version;
struct store_txn;

#define HORIZON_BATCH 256 /* removals that are looked at at once */

/* Where changes come from: returns false at the end.  rewind starts over. */
struct change_source {
    bool (*next)(void *context, struct change *out_change);
    void (*rewind)(void *context);
    /* Is the id in the list?  NULL for lists of a message, whose ids apply.c keeps. */
    bool (*has)(void *context, const uint8_t id[ID_SIZE]);
    void *context;
};

/* Judges the list against my rows in the given tiers, and puts it in those where it leads to
 * the head (R13.8, R13.10).  *out_applied: the tiers that advanced.  *out_paused: those that
 * matched, but are larger than the roster allows.  The others did not match.  After an error
 * the turn has failed. */
enum status apply_list(struct node *node, uint32_t index, unsigned tiers,
                       const struct head *head, struct slice envelope,
                       struct change_source *source, unsigned *out_applied,
                       unsigned *out_paused) MUST_CHECK;
/* The feed's rows were built under a fresh number: from here on they count, and the former ones
 * go, or are kept (kept.h). */
enum status apply_switch_generation(struct node *node, uint32_t index, unsigned tiers,
                                    uint32_t generation, const struct head *head,
                                    struct slice envelope) MUST_CHECK;
/* The tiers stand at head now: all that follows the feed is told. */
enum status apply_advance(struct node *node, uint32_t index, unsigned tiers,
                          const struct head *head, struct slice envelope) MUST_CHECK;
/* The version under that number; tiers 0 if there is none. */
enum status apply_get_version(struct store_txn *txn, uint32_t generation,
                              const uint8_t id[ID_SIZE],
                              struct row_version *out_version) MUST_CHECK;

#endif
