/* SPDX-License-Identifier: MPL-2.0 */
/* retained.h - states of closed epochs from which the next epoch does not lead on (R21.20). */
#ifndef CHAPTERD_RECORDS_RETAINED_H
#define CHAPTERD_RECORDS_RETAINED_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "chapterd/status.h"

struct feed_mark;
struct head;
struct node;
struct store_retained;
struct store_txn;

/* In store_retained.flags. */
#define RETAINED_MANUAL 4u /* the operator decides what becomes of some rows */
#define RETAINED_OWN 8u    /* this directory itself stood there */
#define RETAINED_COPY 16u  /* and the directory was copied: others have all that it had */

struct retained {
    bool any; /* there may be some */
};

enum status retained_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* A tier of the feed is about to leave its rows for those of head.  *out_retained: its former
 * number is kept, and must not be discarded. */
enum status retained_add(struct node *node, uint32_t index, int tier, const struct head *head,
                         bool *out_retained) MUST_CHECK;
/* Tier federation of the own feed was replaced: tier hq is left and fetched anew, too. */
enum status retained_leave_hq(struct node *node, uint32_t index,
                              const struct head *head) MUST_CHECK;
/* After tier federation has left that number: if the new rows lack nothing of the kept state,
 * it goes (R21.19). */
enum status retained_review(struct node *node, uint32_t index, uint32_t generation,
                            const struct feed_mark *was) MUST_CHECK;
/* Tier federation of the own feed was fetched back, under that number.  *out_seq: up to there
 * it is what this directory itself had.  Above, what the directory has beside the feed may be
 * older. */
enum status retained_known(struct node *node, uint32_t generation,
                           uint64_t *out_seq) MUST_CHECK;
/* The state of that origin at that head; false if it is not kept. */
bool retained_find(struct node *node, const char *origin, uint64_t epoch,
                   const uint8_t hash[HASH_SIZE], struct store_retained *out);
/* Lets a kept state go. */
enum status retained_drop(struct node *node, const struct store_retained *retained) MUST_CHECK;

#endif
