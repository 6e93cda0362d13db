/* SPDX-License-Identifier: MPL-2.0 */
/* undo_merge.h - Deal with what a merge has left in the kept record besides its edit.
 *
 * The mark of a change lists no hidden fields, so undo.c does not revert those.  HQ may have
 * taken the other person's class or kind from a chapter since.  The record may have lapsed on
 * the other person's end date.  And its history keeps the other person's values. */
#ifndef CHAPTERD_MEMBERS_UNDO_MERGE_H
#define CHAPTERD_MEMBERS_UNDO_MERGE_H

#include "daemon/members/imports.h"
#include "daemon/own/history.h"

/* What has become of the kept record during the merge. */
struct merge_outcome {
    bool approved; /* a chapter's applicant has become active */
    bool expired;  /* an active member has lapsed, and the end date explains that */
};

/* Call these before and after the undo reverts `change`, the merge's edit of the kept record.
 * The entry must not point into the store. */
enum status undo_merge_begin(struct node *node, const struct import *merge,
                             const struct history_entry *change, const char *who) MUST_CHECK;
enum status undo_merge_finish(struct node *node, const struct import *merge,
                              const struct history_entry *change, struct merge_outcome outcome,
                              const char *who) MUST_CHECK;
/* Get the outcome for undo_merge_finish().  Call this before undo_merge_begin(). */
struct merge_outcome undo_merge_outcome(struct node *node, const struct history_entry *change);

#endif
