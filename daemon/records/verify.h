/* SPDX-License-Identifier: MPL-2.0 */
/* verify.h - Verify in the background that the local data matches what each chapter signed.
 *
 * The `verify` command checks every chapter's data through verify_begin(). When changes from a
 * peer fail validation, node_turn() starts a check of that chapter alone, to find out whether
 * the local copy is damaged. Both run as jobs that use recount.h. */
#ifndef CHAPTERD_RECORDS_VERIFY_H
#define CHAPTERD_RECORDS_VERIFY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "chapterd/status.h"

struct node;

struct verify_difference {
    char origin[CODE_SIZE];
    uint8_t expected[HASH_SIZE]; /* the digest in the feed's current head */
    uint8_t actual[HASH_SIZE];
    const char *reason; /* a static message for the user */
};

struct verify_result {
    uint64_t origins;
    uint64_t members;
    size_t difference_count;
    struct verify_difference differences[ORIGINS_MAX];
};

typedef void verify_done(struct node *node, void *context, const struct verify_result *result);

/* Start checking every feed, in slices. If `deep` is true, read the rows as well as the stored
 * sums. `done` is called once, at the end. */
enum status verify_begin(struct node *node, bool deep, verify_done *done,
                         void *context) MUST_CHECK;
/* Start the recounts that are scheduled in pending_work. */
void verify_turn(struct node *node);
int64_t verify_next_ms(const struct node *node);
/* Start a recount of one feed's tiers. The fetch planner gets the result as INPUT_RECOUNTED. */
enum status verify_recount(struct node *node, uint32_t feed, unsigned tiers) MUST_CHECK;

#endif
