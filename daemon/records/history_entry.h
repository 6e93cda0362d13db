/* SPDX-License-Identifier: MPL-2.0 */
/* history_entry.h - Append an entry to the local history.  own/history.h reads it. */
#ifndef CHAPTERD_RECORDS_HISTORY_ENTRY_H
#define CHAPTERD_RECORDS_HISTORY_ENTRY_H

#include "proto/record.h"

#define HISTORY_BY_RECOVERY "recovery"
#define HISTORY_ENTRY_SIZE_MAX (TIERS_ALL * RECORD_SIZE_MAX + 1024)

struct node;

/* Stored as [who, op, id, seq, previous value of each tier]. */
struct history_entry {
    struct slice who;
    struct slice op;
    uint8_t id[ID_SIZE];
    uint64_t seq;
    struct slice before[TIERS_ALL]; /* size 0 if the tier had no value */
};

/* The entry may point into the store.  The turn must have a write transaction. */
enum status history_entry_append(struct node *node,
                                 const struct history_entry *entry) MUST_CHECK;

#endif
