/* SPDX-License-Identifier: MPL-2.0 */
/* expiry.h - Decide when stored history, undo data and reviews are old enough to delete.
 *
 * A timestamp is only as good as the clock that made it. One from a clock that was behind looks
 * old as soon as the clock is corrected, so this module remembers such periods and counts the
 * age from their end. Code that stores something that expires takes the timestamp from
 * expiry_stamp_s(). node_turn() calls expiry_turn(). */
#ifndef CHAPTERD_RECORDS_EXPIRY_H
#define CHAPTERD_RECORDS_EXPIRY_H

#include "daemon/io/store.h"

struct node;

struct expiry {
    uint64_t first_s; /* the first trusted timestamp since the last confirmation; 0: none */
    int64_t first_ms; /* clock_boot_ms() at that moment */
    uint64_t doubt_s; /* the earliest timestamp made during the present doubt; 0: none */
    uint64_t open_s;  /* the start of the stored period that has not ended; 0: none */
};

/* The timestamps that are too old at one moment. */
struct expiry_limit {
    uint64_t before_s; /* an earlier timestamp has expired */
    uint64_t now_s;    /* 0 while the clock is in doubt */
};

/* Return the timestamp for something that is stored in this turn. */
uint64_t expiry_stamp_s(struct node *node);
/* Return the time before which a timestamp is certainly older than `age_s`, or 0. */
uint64_t expiry_before_s(struct node *node, uint64_t age_s);
/* Return the limit for things that are kept for that many days. */
struct expiry_limit expiry_limit_of(struct node *node, uint64_t days);
/* Check whether the timestamp is impossible, because it is in the future or from an unset
 * clock. In an ordered list, such an entry expires together with the entry that follows it. */
bool expiry_is_misdated(const struct expiry_limit *limit, uint64_t time_s);
/* Check whether the timestamp is possible and too old. */
bool expiry_is_due(const struct expiry_limit *limit, uint64_t time_s);

enum status expiry_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Store the start or the end of a period of unreliable timestamps. */
enum status expiry_turn(struct node *node) MUST_CHECK;

#endif
