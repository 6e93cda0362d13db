/* SPDX-License-Identifier: MPL-2.0 */
/* boundary.h - Keep pages full when ascending keys are added in the middle of a table.
 *
 * LMDB leaves a page nearly full if the key that splits it is the page's last. Otherwise it
 * splits the page in the middle. If another feed's first rows share the page, they move along
 * with each split, and every page stays half empty. table.c therefore reports its writes here.
 * When many keys arrive in front of the same entry, this module makes that entry begin a page.
 *
 * Only the layout changes, so the redo log and a compaction need not know. */
#ifndef CHAPTERD_STORE_BOUNDARY_H
#define CHAPTERD_STORE_BOUNDARY_H

#include "daemon/io/store.h"

#include <lmdb.h>

#define BOUNDARY_CANDIDATES 128

/* The entries of one table that have recently followed a new key, by the hash of their key. */
struct boundaries {
    unsigned puts;
    struct boundary_candidate {
        uint16_t hash;
        uint8_t samples; /* wraps around, so a boundary that a deletion undid is made again */
    } candidates[BOUNDARY_CANDIDATES];
};

/* Note that the cursor has just written an entry. All keys of its table must have one size. The
 * cursor may move. Return 0 or one of LMDB's error codes. */
int boundary_note_put(struct boundaries *boundaries, MDB_cursor *cursor) MUST_CHECK;

#endif
