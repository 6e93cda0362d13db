/* SPDX-License-Identifier: MPL-2.0 */
/* purge.h - Remove erased people from the store's free pages.
 *
 * Deleting a row leaves its bytes in LMDB's free pages.  After an erasure, this module compacts
 * the store, and then has confirmations.h tell the peers that the data is gone.  node_turn()
 * calls it in every iteration of the event loop. */
#ifndef CHAPTERD_ERASURE_PURGE_H
#define CHAPTERD_ERASURE_PURGE_H

#include "daemon/io/store.h"

struct node;
struct store_copy;

struct compaction {
    bool ready;     /* nothing blocks the compaction, so it begins after this turn's commit */
    bool asked;     /* a user waits for a compaction that has not begun */
    uint64_t begun; /* the number of the newest compaction */
    uint64_t last_ended;  /* the number of the last one that succeeded or failed */
    uint64_t compactions; /* how many have done so */
    enum status status;   /* result of the last compaction */
    uint64_t bytes_before;
    int64_t rested_at_ms; /* when the pause that past compactions require ends */

    /* The running compaction */
    struct store_copy *copy; /* NULL if there is none */
    int64_t step_at_ms;
    int64_t worked_ms;
    struct store_purged covered[ORIGINS_MAX]; /* what it can confirm, as of its beginning */
    size_t covered_count;
    uint64_t backdated; /* the counter of struct erased at its beginning */
    uint64_t transfers; /* the hash of the transfer records at its beginning */
};

/* Schedule a compaction for the current turn, or for the end of the running one. */
void purge_compact_now(struct node *node);
enum status purge_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Remove whatever blocks a compaction that is due.  Call this during the turn, before the
 * commit. */
void purge_prepare(struct node *node);
/* Begin a compaction that is due, and do a slice of it.  No transaction may be open.  IO is
 * fatal. */
enum status purge_turn(struct node *node) MUST_CHECK;
/* Call this instead of purge_turn() after a turn was rolled back. */
enum status purge_turn_dropped(struct node *node) MUST_CHECK;
/* Schedule one compaction a day for transfers, and for horizons that have moved only by age. */
enum status purge_daily(struct node *node, int32_t today) MUST_CHECK;
/* Check whether a compaction is scheduled or running. */
bool purge_is_pending(const struct node *node);
int64_t purge_next_ms(const struct node *node);

#endif
