/* SPDX-License-Identifier: MPL-2.0 */
/* gaps.h - Remember ranges of keys that LMDB's table by_id lacks.
 *
 * A new member's id is looked up several times, and in every feed. In an import or a snapshot
 * the ids ascend, so most of these searches would end where the last one did. table.c uses this
 * in the write transaction, and txn.c zeroes the gaps when LMDB's transaction ends. */
#ifndef CHAPTERD_STORE_GAPS_H
#define CHAPTERD_STORE_GAPS_H

#include "daemon/io/store.h"

#include <lmdb.h>

#define GAPS_GENERATIONS 128

/* No key of this generation has an id between these two. */
struct gap {
    uint8_t generation[4];
    uint8_t above[ID_SIZE];
    uint8_t below[ID_SIZE];
};

/* Searches for members alternate with those for their erasure records, so each generation has
 * two gaps. The one that was used last comes first. */
struct gaps {
    struct gap pairs[GAPS_GENERATIONS][2];
};

/* Get a key's value with a cursor of by_id. Return 0 or one of LMDB's error codes. */
int gaps_get(struct gaps *gaps, MDB_cursor *cursor, struct slice key,
             MDB_val *out_value) MUST_CHECK;
/* Call this for each key that is put into the table. */
void gaps_note_put(struct gaps *gaps, struct slice key);

#endif
