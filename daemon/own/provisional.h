/* SPDX-License-Identifier: MPL-2.0 */
/* provisional.h - Remember the lapses that were made for a count date that may not have begun.
 *
 * A node counts by its own clock if it cannot do better, and that clock may be wrong. lapse.c
 * notes each lapse of such a count here. write.c forgets the note as soon as anything else
 * changes the member's status, so a note always means that the count caused the present status.
 * days/settle.c later keeps or undoes the lapse (R23.8). */
#ifndef CHAPTERD_OWN_PROVISIONAL_H
#define CHAPTERD_OWN_PROVISIONAL_H

#include "daemon/io/store.h"

/* A note whose `seq` is 0 is from a recovery by version 1.9.0, and means nothing. */
struct provisional {
    uint8_t id[ID_SIZE];
    int32_t date;       /* the count date */
    uint64_t seq;       /* of the lapse */
    uint64_t updated_s; /* the member's field `updated` before the lapse */
};

enum status provisional_put(struct store_txn *txn, const struct provisional *lapse) MUST_CHECK;
/* Return NOT_FOUND if the member has no note. */
enum status provisional_find(struct store_txn *txn, const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Return OK even if the member has no note. */
enum status provisional_forget(struct store_txn *txn, const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Read the note after `cursor`, and advance the cursor. Start with "". Return NOT_FOUND at the
 * end. */
enum status provisional_next(struct store_txn *txn, char cursor[META_NAME_SIZE],
                             struct provisional *out) MUST_CHECK;

#endif
