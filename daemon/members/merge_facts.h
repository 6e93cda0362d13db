/* SPDX-License-Identifier: MPL-2.0 */
/* merge_facts.h - Publish what a merge of two linked members has replaced (R29.17).
 *
 * Headquarters (HQ) may undo its merge after a restore has lost the chapter's history.  So the
 * chapter puts each member's *standing* into tier hq of the departure: the answer, the dates
 * and the other fields of the membership.  Of the person's details, it names only the fields
 * that the kept member has taken.  undo_from_facts.h separates the members with these facts. */
#ifndef CHAPTERD_MEMBERS_MERGE_FACTS_H
#define CHAPTERD_MEMBERS_MERGE_FACTS_H

#include "proto/members/layers.h"

struct history_entry;
struct node;

#define STANDING_SIZE_MAX 1024    /* as a map */
#define MERGE_FACTS_DETAIL "\xc3" /* true, which stands for a value that is left out */

/* The slices are MessagePack, and point into `bytes`. */
struct merge_facts {
    uint8_t keep[ID_SIZE];    /* the member who stayed */
    uint8_t gone[ID_SIZE];    /* and the other one */
    uint8_t hq_id[ID_SIZE];   /* HQ's record that both members were linked to */
    struct slice kept, other; /* the standings before the merge */
    struct slice edit;        /* the kept member's new values */
    uint8_t bytes[RECORD_SIZE_MAX];
};

/* Write the facts if both members have the same "hq_id".  `merged` is the map of the fields
 * that the kept member will have. */
enum status merge_facts_write(struct node *node, const uint8_t keep[ID_SIZE],
                              const uint8_t other[ID_SIZE], struct slice merged,
                              struct mp_writer *writer) MUST_CHECK;
/* Publish the facts of a merge that has none, from the other member's removal, the kept
 * member's former version and the merge's edit. */
enum status merge_facts_add(struct node *node, const struct history_entry *removal,
                            const struct slice kept[TIERS_ALL], struct slice edit) MUST_CHECK;
/* Read the facts of the merge that has removed `other`.  Return NOT_FOUND if there are none, or
 * if the kept member is gone. */
enum status merge_facts_read(struct node *node, const uint8_t other[ID_SIZE],
                             struct merge_facts *out) MUST_CHECK;
bool merge_facts_exist(struct node *node, const uint8_t other[ID_SIZE]);
/* Purge the facts of that merge from every node. */
enum status merge_facts_forget(struct node *node, const uint8_t other[ID_SIZE]) MUST_CHECK;
/* Remove the private fields from all facts, after a change of the tiers. */
enum status merge_facts_narrow(struct node *node) MUST_CHECK;

/* Get the layers of a version, but with this standing.  Private values stay. */
void merge_facts_apply(const struct node *node, struct slice standing,
                       const struct slice values[TIERS_ALL], struct layers *out);
/* Take the person's details out of HQ's layer, because they are someone else's. */
void merge_facts_hide_person(struct layers *layers);

#endif
