/* SPDX-License-Identifier: MPL-2.0 */
/* merge.h - Merge two records of one person, and undo that.
 *
 * The command "members.merge" calls this module, and so does the arrival of someone whom the
 * chapter already has.  A merge is a bulk change (imports.h) that removes one record and edits
 * the other.  merge_fields.h chooses the values, and gate/merges.h keeps the link.
 *
 * The functions that take a struct write_result return OK after a refusal, as gate_apply()
 * does.  No member has then been changed. */
#ifndef CHAPTERD_MEMBERS_MERGE_H
#define CHAPTERD_MEMBERS_MERGE_H

#include "daemon/members/imports.h"

/* The maps of the fields before and after a merge.  A zeroed struct is empty. */
struct merge {
    struct mp_writer keep, other, merged;
    struct mp_writer edit; /* the change to the kept member */
    bool has_facts;        /* set this to publish those of merge_facts.h */
    bool in_merger;        /* set this if one record has just come from a dissolved chapter */
    struct import bulk;    /* its number is 0 unless the merge was made */
};

void merge_done(struct merge *merge);
/* Work out and validate the merge of two members, without making it. */
enum status merge_plan(struct node *node, struct merge *merge, const uint8_t keep[ID_SIZE],
                       const uint8_t other[ID_SIZE],
                       struct write_result *out_result) MUST_CHECK;
/* Do the same for the fields of a person who has yet to arrive. */
enum status merge_plan_arrival(struct node *node, struct merge *merge,
                               const uint8_t keep[ID_SIZE], struct slice fields,
                               struct write_result *out_result) MUST_CHECK;
enum status merge_members(struct node *node, struct merge *merge, const uint8_t keep[ID_SIZE],
                          const uint8_t other[ID_SIZE], const char *who,
                          struct write_result *out_result) MUST_CHECK;
/* Merge a member who has just arrived into `keep`.  If that has become impossible since the
 * operator asked for it, the person keeps the new record. */
enum status merge_arrival(struct node *node, const uint8_t keep[ID_SIZE],
                          const uint8_t arrived[ID_SIZE]) MUST_CHECK;
/* Check whether a member has come from a dissolved chapter, after the change `seq`. */
bool merge_came_in_merger(struct node *node, const uint8_t member[ID_SIZE], uint64_t seq);
/* Merge a member into another who has come from the same membership in another way, if there is
 * one (R24.22). */
enum status merge_second_arrival(struct node *node, const uint8_t arrived[ID_SIZE]) MUST_CHECK;
/* Check whether `keep` has been erased since the acceptance, so that the person must not
 * arrive. */
bool merge_is_erased(struct node *node, const uint8_t keep[ID_SIZE]);
/* Merge the fields of `op`, which are a row of a list, into the member with its id. */
enum status merge_row(struct node *node, struct import *import, const struct write_op *op,
                      const char *who, struct write_result *out_result) MUST_CHECK;

/* Read the removal with which a merge began.  Returns NOT_FOUND if the history lacks it. */
enum status merge_removal(struct store_txn *txn, const struct import *bulk,
                          struct history_entry *out_entry) MUST_CHECK;
/* Begin to undo a merge: end the link, and bring back the removed record as part of `by`.
 * undo.h then reverts the edit of the kept member. */
enum status merge_separate(struct node *node, const struct import *bulk, struct import *by,
                           const char *who, struct write_result *out_result) MUST_CHECK;
/* Do the same with the removed record's id and the map of its fields. */
enum status merge_bring_back(struct node *node, const uint8_t other[ID_SIZE],
                             const struct mp_writer *fields, struct import *by, const char *who,
                             struct write_result *out_result) MUST_CHECK;
/* Find the bulk change that has merged `other` away, unless it is `after_bulk` or earlier. */
enum status merge_find(struct node *node, const uint8_t other[ID_SIZE], uint64_t after_bulk,
                       struct import *out) MUST_CHECK;
/* Undo the last merge into `keep`, if `who` made it after the bulk change `after_bulk`.  Fields
 * that were edited since stay.  Returns NOT_FOUND if there is no such merge to undo. */
enum status merge_undo_last(struct node *node, const uint8_t keep[ID_SIZE], uint64_t after_bulk,
                            const char *who) MUST_CHECK;
/* Undo a merge in the private fields, after a recovery has fetched back the rest. */
enum status merge_undo_private(struct node *node, const struct import *bulk) MUST_CHECK;

#endif
