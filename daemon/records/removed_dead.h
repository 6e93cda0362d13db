/* SPDX-License-Identifier: MPL-2.0 */
/* removed_dead.h - Remember at HQ that a removed member had died (R29.18).
 *
 * A tombstone gives no reason, so the person would be a voter again.  apply.c and own/write.c
 * call this module for each change to a member.  It keeps a note for each election, which
 * expires with that date's counted lists.  days/deceased.h reads the notes. */
#ifndef CHAPTERD_RECORDS_REMOVED_DEAD_H
#define CHAPTERD_RECORDS_REMOVED_DEAD_H

#include "daemon/io/store.h"

struct node;

/* A note, in the stored layout. */
struct removed_dead {
    char chapter[CODE_SIZE];
    uint8_t id[ID_SIZE];
    uint8_t person[ID_SIZE]; /* the hash of the name and the address, or zeros */
};

/* Follow a change that replaces the version `old`.  The removal of a living member deletes an
 * earlier note. */
enum status removed_dead_follow(struct node *node, const char *chapter,
                                const struct slice old[TIERS_PUBLISHED],
                                const struct change *change) MUST_CHECK;
/* Get a date's next note after the one called `name`, which is "" at first, and advance `name`.
 * Returns NOT_FOUND at the end, and INVALID for a damaged note. */
enum status removed_dead_next(struct store_txn *txn, int32_t date, char name[META_NAME_SIZE],
                              struct removed_dead *out) MUST_CHECK;

#endif
