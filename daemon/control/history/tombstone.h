/* SPDX-License-Identifier: MPL-2.0 */
/* tombstone.h - Find out when, and by whom, a record was removed.
 *
 * A tombstone holds only an id.  For this node's own members, the rest is in the history.  For
 * other nodes' records, only the time of arrival is known.  The handlers of "log" and
 * "members.history" call this module. */
#ifndef CHAPTERD_CONTROL_HISTORY_TOMBSTONE_H
#define CHAPTERD_CONTROL_HISTORY_TOMBSTONE_H

#include "proto/record.h"

struct node;
struct node_feed;
struct store_txn;

/* The slices point into the store, and have size 0 if unknown. */
struct tombstone_facts {
    uint64_t time_s; /* 0: unknown */
    bool received;   /* the time is that of the tombstone's arrival at this node */
    struct slice who;
    struct slice name;
};

/* Zero the rest before the first use.  Look up this node's tombstones in ascending order. */
struct tombstone_finder {
    struct node *node;
    struct store_txn *txn;
    struct history_skips *skips; /* NULL until the first search */
    uint64_t after;              /* the history up to this number precedes the next tombstone */
    size_t skipped;              /* entries that this finder has added to the notes */
};

/* Returns AGAIN after a long search.  A new finder then continues in a later turn. */
enum status tombstone_find(struct tombstone_finder *finder, const struct node_feed *feed,
                           const struct change *tombstone,
                           struct tombstone_facts *out_facts) MUST_CHECK;

#endif
