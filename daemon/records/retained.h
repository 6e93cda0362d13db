/* SPDX-License-Identifier: MPL-2.0 */
/* retained.h - Keep old copies of a chapter's data that its recovery would otherwise discard.
 *
 * When a chapter recovers, it starts a new period of its history (an epoch) from the state that
 * headquarters holds. A node may hold changes that this state lacks. records/apply.c then
 * retains the old rows instead of deleting them (R21.20), and recovery/ offers them back to the
 * chapter. */
#ifndef CHAPTERD_RECORDS_RETAINED_H
#define CHAPTERD_RECORDS_RETAINED_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "chapterd/status.h"

struct feed_mark;
struct head;
struct change;
struct node;
struct store_retained;
struct store_row;
struct store_txn;

/* Bits of store_retained.flags. */
#define RETAINED_MANUAL 4u /* the operator must decide what to do with some rows */
#define RETAINED_OWN 8u    /* it is this directory's own earlier state */
#define RETAINED_COPY 16u  /* the directory was a copy, so peers have everything that it had */

struct retained {
    bool any; /* the store may hold retained states */
};

enum status retained_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Retain a tier's rows, if necessary, before they are replaced by those of `head`. If
 * *out_retained is true, the caller must not discard the old generation. */
enum status retained_add(struct node *node, uint32_t index, int tier, const struct head *head,
                         bool *out_retained) MUST_CHECK;
/* Retain or discard the hq tier of this node's feed, so that it is fetched again. Call this
 * after the federation tier was replaced. */
enum status retained_leave_hq(struct node *node, uint32_t index,
                              const struct head *head) MUST_CHECK;
/* R25.7: Check whether the row is never removed, so that it counts as surplus even behind the
 * horizon. */
bool retained_outlasts_horizon(const char *origin, const struct change *row);
/* Return more than 0 if the row is a roster entry that outranks the held version, and less than
 * 0 if that outranks the row (R25.7).  The rank decides before the sequence numbers do. */
int retained_compare_rank(const struct change *row, const struct store_row *held);
/* Drop the retained state if the new rows contain all of its changes (R21.19). Call this after
 * the federation tier has switched away from that generation. */
enum status retained_review(struct node *node, uint32_t index, uint32_t generation,
                            const struct feed_mark *was) MUST_CHECK;
/* Find the sequence number up to which the federation tier, fetched back into that generation,
 * matches what this directory had before. Above *out_seq, the data that the directory keeps
 * outside the feed may be out of date. */
enum status retained_known(struct node *node, uint32_t generation,
                           uint64_t *out_seq) MUST_CHECK;
/* Find the origin's retained state at that head. Return false if there is none. */
bool retained_find(struct node *node, const char *origin, uint64_t epoch,
                   const uint8_t hash[HASH_SIZE], struct store_retained *out);
/* Delete a retained state and discard its rows. */
enum status retained_drop(struct node *node, const struct store_retained *retained) MUST_CHECK;

/* Count the states of an origin, except those that have one of the flags in `except`. */
enum status retained_count(struct store_txn *txn, const char *origin, unsigned except,
                           size_t *out_count) MUST_CHECK;
/* Check whether a state waits for this origin. */
bool retained_has(struct node *node, const char *origin);
/* Find the last record that a generation shares with a state.  Two histories that share a
 * record also share everything before it. */
enum status retained_last_shared(struct node *node, uint32_t generation,
                                 const struct store_retained *was, uint64_t was_seq,
                                 uint64_t *out_seq) MUST_CHECK;

#endif
