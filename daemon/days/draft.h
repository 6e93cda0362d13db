/* SPDX-License-Identifier: MPL-2.0 */
/* draft.h - Keep this chapter's member count (a draft) until it can be signed.
 *
 * All chapters count their members on agreed days (count dates).  days.c calls this module to
 * count as soon as such a day begins, and later to sign and publish the count.  A draft that
 * was made too early, for example because of a wrong clock, is discarded. */
#ifndef CHAPTERD_DAYS_DRAFT_H
#define CHAPTERD_DAYS_DRAFT_H

#include "proto/members/tally.h"

struct node;

#define DRAFT_WRITER "count of "
#define DRAFT_UNDONE " undone"
#define DRAFT_WRITER_SIZE (sizeof DRAFT_WRITER + DATE_TEXT_SIZE + sizeof DRAFT_UNDONE)

/* Format the author name under which the history records a count date's lapses.  Returns
 * `out`. */
const char *draft_writer(int32_t date, char out[DRAFT_WRITER_SIZE]);
/* Like draft_writer(), for the changes that undo those lapses. */
const char *draft_undoer(int32_t date, char out[DRAFT_WRITER_SIZE]);

/* Count this node's feed and store the draft.  `waiting` is the number of expired members that
 * have not been lapsed.  `at_most_s` is an upper bound on the time of the figures, which
 * overrides the local clock.  `provisional` means that the date is not known to have begun. */
enum status draft_make(struct node *node, int32_t date, uint64_t waiting, uint64_t at_most_s,
                       bool provisional) MUST_CHECK;
/* Sign the draft and publish it under a head of its own.  Returns NOT_FOUND if there is no
 * draft.  Returns TOO_LARGE, without doing anything, if the feed is full. */
enum status draft_sign(struct node *node, int32_t date) MUST_CHECK;
struct draft_swept {
    bool deleted; /* at least one draft */
    bool left;    /* at least one draft remains */
};
/* Delete the drafts that are signed or will never be. */
enum status draft_sweep(struct node *node, struct draft_swept *out) MUST_CHECK;

#endif
