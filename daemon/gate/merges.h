/* SPDX-License-Identifier: MPL-2.0 */
/* merges.h - Record which member a merged record became part of.
 *
 * The link is a departure that names this chapter itself (R24.22).  It therefore survives a
 * restore, and an erasure follows it as it follows a transfer.  members/merge.c writes the
 * links. */
#ifndef CHAPTERD_GATE_MERGES_H
#define CHAPTERD_GATE_MERGES_H

#include "daemon/gate/trail.h"

#define MERGES_MAX 64 /* records merged into one member, directly or through other merges */

/* Check that an erasure would still find every record after this merge, or return TOO_LARGE.
 * `other` is NULL for a member who has yet to arrive. */
enum status merges_check(struct node *node, const uint8_t keep[ID_SIZE],
                         const uint8_t *other) MUST_CHECK;
/* `facts` may be empty (members/merge_facts.h).  Returns TOO_LARGE, without failing the turn,
 * if the feed is full. */
enum status merges_link(struct node *node, const uint8_t keep[ID_SIZE],
                        const uint8_t other[ID_SIZE], struct slice facts) MUST_CHECK;
enum status merges_unlink(struct node *node, const uint8_t other[ID_SIZE]) MUST_CHECK;
/* Get the member into whom `other` was merged.  Returns NOT_FOUND if it was not merged away. */
enum status merges_kept(struct node *node, const uint8_t other[ID_SIZE],
                        uint8_t out_keep[ID_SIZE]) MUST_CHECK;
/* Replace the id by the last one of its chain of merges, if it was merged away. */
enum status merges_resolve(struct node *node, uint8_t id[ID_SIZE]) MUST_CHECK;
/* Do the same for a record of any chapter. */
enum status merges_resolve_at(struct node *node, const char *chapter,
                              uint8_t id[ID_SIZE]) MUST_CHECK;
/* Return the sequence number of the merge that removed `other`, which must still be merged. */
uint64_t merges_seq(struct node *node, const struct trail_stop *other);
/* Get the record that was last merged into `keep`.  Returns NOT_FOUND if there is none. */
enum status merges_latest(struct node *node, const uint8_t keep[ID_SIZE],
                          uint8_t out_other[ID_SIZE]) MUST_CHECK;

/* Records that were merged away.  A caller may put the kept member first. */
struct merged_records {
    size_t count;
    struct trail_stop list[1 + MERGES_MAX];
};

/* Append the records that were merged into `keep`, directly or through other merges. */
enum status merges_collect(struct node *node, const struct trail_stop *keep,
                           struct merged_records *records) MUST_CHECK;
/* Do the same for all earlier memberships of the person too, in whichever chapter. */
enum status merges_collect_earlier(struct node *node, const struct trail_stop *keep,
                                   struct merged_records *records) MUST_CHECK;
/* Do the same as merges_collect(), but include the records whose merge is undone. */
enum status merges_collect_ever(struct node *node, const struct trail_stop *keep,
                                struct merged_records *records) MUST_CHECK;
/* Among HQ's record `keep` and those records, find the one whose erasure would have this id. */
enum status merges_find_at_hq(struct node *node, const uint8_t keep[ID_SIZE],
                              const uint8_t erasure[ID_SIZE],
                              uint8_t out_id[ID_SIZE]) MUST_CHECK;

#endif
