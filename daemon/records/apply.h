/* SPDX-License-Identifier: MPL-2.0 */
/* apply.h - Validate changes from other nodes, then store them as rows.
 *
 * sync/events.c and sync/staging.c call this for each list of changes that arrives. Nothing is
 * stored unless the result matches the checksum that the author of the changes signed.
 * own/batch.c calls apply_advance() for this node's own changes. Rows are also written outside
 * this module, by own/write.c, sync/staging.c, recovery/retained_offers.c and
 * recovery/rejoin.c. */
#ifndef CHAPTERD_RECORDS_APPLY_H
#define CHAPTERD_RECORDS_APPLY_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

struct change;
struct head;
struct node;
struct row_version;
struct store_txn;
struct validation;

#define HORIZON_BATCH 256 /* tombstones read at a time */

/* An iterator over a list of changes. `next` returns false at the end, and `rewind` restarts
 * it. */
struct change_source {
    bool (*next)(void *context, struct change *out_change);
    void (*rewind)(void *context);
    /* Check whether the list has the id. NULL for a message, whose ids apply.c tracks
     * itself. */
    bool (*has)(void *context, const uint8_t id[ID_SIZE]);
    void *context;
};

/* Validate the list against the local rows in the given tiers, and store it in each tier that
 * then matches the head (R13.8, R13.10). *out_applied gets the tiers that advanced. *out_paused
 * gets those that matched but exceed the roster's limits. The remaining tiers did not match. An
 * error fails the turn. */
enum status apply_list(struct node *node, uint32_t index, unsigned tiers,
                       const struct head *head, struct slice envelope,
                       struct change_source *source, unsigned *out_applied,
                       unsigned *out_paused) MUST_CHECK;
/* Do the same in steps, for a validation that takes several turns.  Each call of
 * apply_validate() reads on until the source ends.  The feed's rows must not change between the
 * first step and the last. */
enum status apply_begin(struct node *node, uint32_t index, unsigned tiers,
                        const struct head *head, struct validation *out_validation) MUST_CHECK;
enum status apply_validate(struct node *node, uint32_t index, const struct head *head,
                           struct change_source *source,
                           struct validation *validation) MUST_CHECK;
enum status apply_finish(struct node *node, uint32_t index, const struct head *head,
                         struct slice envelope, struct change_source *source,
                         struct validation *validation, unsigned *out_applied,
                         unsigned *out_paused) MUST_CHECK;
/* Switch the tiers to the rows that were staged under a new generation. The previous generation
 * is discarded or retained (retained.h). */
enum status apply_switch_generation(struct node *node, uint32_t index, unsigned tiers,
                                    uint32_t generation, const struct head *head,
                                    struct slice envelope) MUST_CHECK;
/* Record that the tiers have reached the head, and notify everything that depends on the
 * feed. */
enum status apply_advance(struct node *node, uint32_t index, unsigned tiers,
                          const struct head *head, struct slice envelope) MUST_CHECK;
/* Get a record's version in that generation. Its `tiers` is 0 if the record is absent. */
enum status apply_get_version(struct store_txn *txn, uint32_t generation,
                              const uint8_t id[ID_SIZE],
                              struct row_version *out_version) MUST_CHECK;

#endif
