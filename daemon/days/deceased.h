/* SPDX-License-Identifier: MPL-2.0 */
/* deceased.h - Find at HQ the deaths that a counted member's own record does not show (R29.18).
 *
 * The record may have been removed, or another chapter may have recorded the death under the
 * same name and address.  voters.c and mergers.c ask this module. */
#ifndef CHAPTERD_DAYS_DECEASED_H
#define CHAPTERD_DAYS_DECEASED_H

#include "daemon/own/id_table.h"

struct node;

/* A zeroed struct is empty. */
struct deceased {
    struct id_table persons; /* the hash of a name and address -> a feed that has the death */
    struct id_table removed; /* each id that a removed member has had */
};

/* Gather all deaths that matter to an election. */
enum status deceased_gather(struct node *node, int32_t date, struct deceased *out) MUST_CHECK;
/* Gather those that a feed's present members had before a time. */
enum status deceased_gather_feed(struct node *node, uint32_t feed, uint64_t before_s,
                                 struct deceased *out) MUST_CHECK;
/* Check whether any feed but `except`, which may be NO_PEER, has the person's death.  A chapter
 * that has both a living and a dead member of one name and address knows two people. */
bool deceased_has_person(const struct deceased *deceased, const uint8_t person[ID_SIZE],
                         uint32_t except);
bool deceased_has_removed(const struct deceased *deceased, const uint8_t id[ID_SIZE]);
void deceased_done(struct deceased *deceased);

/* Delete the notes on erased people.  Call this before the store is compacted. */
enum status deceased_forget_erased(struct node *node) MUST_CHECK;

#endif
