/* SPDX-License-Identifier: MPL-2.0 */
/* borrowed.h - Know where a member's history has another person's details.
 *
 * While two people are merged by mistake, one member shows values of the other.  The history
 * keeps those versions after the undo, so the other person's erasure must delete them.  The
 * member's own erasure must not take them for former names and links of the erased person. */
#ifndef CHAPTERD_MEMBERS_BORROWED_H
#define CHAPTERD_MEMBERS_BORROWED_H

#include "proto/record.h"

struct node;
struct store_txn;

/* Note that the member's history entries from number `first` up to now may have values of
 * `other`, which is a record of this node or of HQ. */
enum status borrowed_note(struct node *node, const uint8_t member[ID_SIZE],
                          const uint8_t other[ID_SIZE], uint64_t first) MUST_CHECK;
/* Call this after a member has got HQ's layer, which may have values of the records that are
 * merged into `hq_id`.  Set `*out_ended` if such a merge has been undone. */
enum status borrowed_follow_hq(struct node *node, const uint8_t member[ID_SIZE],
                               const uint8_t hq_id[ID_SIZE], bool *out_ended) MUST_CHECK;
/* Make those notes for a layer that an older program has written.  `version` is the layer's
 * "hq_version", and `number` is the history entry that holds the layer or will hold it. */
enum status borrowed_note_earlier(struct node *node, const uint8_t member[ID_SIZE],
                                  const uint8_t hq_id[ID_SIZE], uint64_t version,
                                  uint64_t number) MUST_CHECK;
/* Do the same for a layer that a recovery has fetched back, whose merges may be undone. */
enum status borrowed_note_recovered(struct node *node, const uint8_t member[ID_SIZE],
                                    const uint8_t hq_id[ID_SIZE]) MUST_CHECK;
/* Check whether this entry of the member's history is from a merge that has been undone. */
bool borrowed_covers(struct store_txn *txn, const uint8_t member[ID_SIZE], uint64_t number);
/* Treat HQ's record as erased in the next purge, because the chapter is erasing its member. */
enum status borrowed_follow_erasure(struct store_txn *txn,
                                    const uint8_t hq_id[ID_SIZE]) MUST_CHECK;
/* Check whether either person of any note has been erased. */
bool borrowed_is_due(struct node *node);
/* Delete the entries of those notes, and make every node purge the rows' earlier versions.
 * Return AGAIN after examining `max` entries. */
enum status borrowed_forget_erased(struct node *node, size_t max) MUST_CHECK;

#endif
