/* SPDX-License-Identifier: MPL-2.0 */
/* batch.h - Sign and publish the changes that this node makes in one transaction.
 *
 * write.c adds each change to the current batch.  Before node_turn() commits, this module signs
 * one summary (a head) that covers the whole batch, and queues the changes for the peers. */
#ifndef CHAPTERD_OWN_BATCH_H
#define CHAPTERD_OWN_BATCH_H

#include "daemon/io/leaves.h"
#include "daemon/own/fields.h"
#include "daemon/records/history_entry.h"

struct node;

/* This turn's changes to this node's feed that no head covers yet. */
struct own_batch {
    bool open;
    uint64_t prev_seq;
    uint64_t seq;
    uint64_t horizon; /* for the head that will be signed */
    size_t changes;
    size_t bytes;
    struct digest_sum sum[TIERS_PUBLISHED];
    struct leaves leaves; /* hashes that have not been added to `sum` yet */
    struct write_scratch scratch;
    uint8_t history[HISTORY_ENTRY_SIZE_MAX]; /* scratch space for one packed history entry */
    uint8_t random[4096]; /* for salts and ids, to avoid a system call for each */
    size_t random_left;
    struct uuid_maker ids;
    char refusal[256]; /* the texts to which the last write_result may point */
    char refusal_chapter[CODE_SIZE];
};

/* Return true if the turn has begun a batch that is not signed yet. */
bool batch_is_open(const struct node *node);
/* Sign the batch and queue its events, unless it is empty.  Call this before each commit. */
enum status batch_seal(struct node *node) MUST_CHECK;
/* Sign the first head of the epoch that the roster names, even if it contains no change. */
enum status batch_epoch_head(struct node *node) MUST_CHECK;
/* Begin a new feed with an empty head, so that a chapter without members shows as current. */
void batch_begin_feed(struct node *node);
void batch_forget(struct node *node); /* call after a failed turn */
enum status batch_open(struct node *node) MUST_CHECK;
/* Sign the batch, even if it is empty and only its sequence number was raised. */
enum status batch_sign(struct node *node) MUST_CHECK;
uint64_t batch_newest_seq(const struct node *node); /* signed or not */

#endif
