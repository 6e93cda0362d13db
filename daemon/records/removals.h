/* SPDX-License-Identifier: MPL-2.0 */
/* removals.h - more removals within a day than a mistake should make. */
#ifndef CHAPTERD_RECORDS_REMOVALS_H
#define CHAPTERD_RECORDS_REMOVALS_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "chapterd/status.h"

struct node;
struct store_txn;

/* How many members were removed within a day, of how many, and what HQ told of that. */
struct removal_window {
    uint64_t began_s; /* wall clock, of the window; 0: none */
    uint64_t records;
    uint64_t removed;
    uint64_t told_s; /* 0: not */
    uint64_t told_records;
    uint64_t told_removed;
    bool dirty;
};

struct removals {
    struct removal_window windows[ORIGINS_MAX]; /* by feed: of the own, and at HQ of all */
    uint64_t refused; /* since the start, because they were many and not confirmed */
};

/* If so many more are removed, must the operator confirm that? */
bool removals_need_confirm(struct node *node, uint64_t more);
/* The operator has confirmed them: from now on removals are counted anew. */
void removals_confirmed(struct node *node);
/* Members of the feed were removed, or (less than 0) put again, in this turn. */
void removals_note(struct node *node, uint32_t index, int64_t removed);
/* At HQ: were many removed of late? */
bool removals_told(const struct node *node, uint32_t index, uint64_t *out_removed,
                   uint64_t *out_records);
enum status removals_flush(struct node *node) MUST_CHECK; /* before the commit */
enum status removals_load(struct node *node, struct store_txn *txn) MUST_CHECK;

#endif
