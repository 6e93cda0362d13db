/* SPDX-License-Identifier: MPL-2.0 */
/* batch.h - the origin's changes of a turn under one signed head. */
#ifndef CHAPTERD_OWN_BATCH_H
#define CHAPTERD_OWN_BATCH_H

#include "daemon/io/leaves.h"
#include "daemon/own/fields.h"

struct node;

#define HISTORY_ENTRY_SIZE_MAX (TIERS_ALL * RECORD_SIZE_MAX + 1024)

/* The turn's own changes that no head covers yet. */
struct own_batch {
    bool open;
    uint64_t prev_seq;
    uint64_t seq;
    uint64_t horizon; /* of the head to be signed */
    size_t changes;
    size_t bytes;
    struct digest_sum sum[TIERS_PUBLISHED];
    struct leaves leaves; /* on their way into sum */
    struct write_scratch scratch;
    uint8_t history[HISTORY_ENTRY_SIZE_MAX]; /* scratch: one entry, packed */
    uint8_t random[4096]; /* for salts and ids: a system call each would be dear */
    size_t random_left;
    struct uuid_maker ids;
};

/* Did the turn take changes that are not signed yet? */
bool batch_is_open(const struct node *node);
/* Signs what the batch holds, if anything, and makes its events; called before each commit. */
enum status batch_seal(struct node *node) MUST_CHECK;
/* The first head of the epoch that the roster names, even if it holds no change. */
enum status batch_epoch_head(struct node *node) MUST_CHECK;
/* A feed begins with an empty head, so that a chapter without members is seen to be current. */
void batch_begin_feed(struct node *node);
void batch_forget(struct node *node); /* after a failed turn */
enum status batch_open(struct node *node) MUST_CHECK;
/* Signs even an empty batch whose seq was raised. */
enum status batch_sign(struct node *node) MUST_CHECK;

#endif
