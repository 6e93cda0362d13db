/* SPDX-License-Identifier: MPL-2.0 */
/* later_removals.h - Find the members who were removed after a given history entry.
 *
 * An undo must not bring back a member who has been back since and has left again.  The
 * tombstone cannot always show that, because every erasure deletes the tombstones.  The
 * list of bulk changes takes the names of former members from these removals. */
#ifndef CHAPTERD_MEMBERS_LATER_REMOVALS_H
#define CHAPTERD_MEMBERS_LATER_REMOVALS_H

#include "daemon/own/history.h"

struct store_txn;

/* Set the first member, and zero the others. */
struct later_removals {
    uint64_t after;  /* the number of a history entry; it may be lowered between calls */
    uint64_t oldest; /* the oldest entry that was read; 0: none yet */
    struct later_removal *list; /* sorted by id */
    size_t count;
    size_t capacity;
};

/* Get the history entry of such a removal of the member, or return NOT_FOUND.  Each entry is
 * read only once. */
enum status later_removals_find(struct later_removals *removals, struct store_txn *txn,
                                const uint8_t id[ID_SIZE], uint64_t *out_number) MUST_CHECK;
void later_removals_done(struct later_removals *removals);

#endif
