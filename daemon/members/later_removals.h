/* SPDX-License-Identifier: MPL-2.0 */
/* later_removals.h - Find the members who were removed after a given history entry.
 *
 * An undo must not bring back a member who has been back since and has left again.  The
 * tombstone cannot always show that, because every erasure deletes the tombstones. */
#ifndef CHAPTERD_MEMBERS_LATER_REMOVALS_H
#define CHAPTERD_MEMBERS_LATER_REMOVALS_H

#include "daemon/own/history.h"

struct store_txn;

/* Set the first member, and zero the others. */
struct later_removals {
    uint64_t after; /* the number of a history entry */
    bool loaded;
    uint8_t (*ids)[ID_SIZE]; /* sorted */
    size_t count;
    size_t capacity;
};

/* Check for such a removal of the member.  The first call reads the history. */
enum status later_removals_have(struct later_removals *removals, struct store_txn *txn,
                                const uint8_t id[ID_SIZE], bool *out_found) MUST_CHECK;
void later_removals_done(struct later_removals *removals);

#endif
