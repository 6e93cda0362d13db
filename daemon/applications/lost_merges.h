/* SPDX-License-Identifier: MPL-2.0 */
/* lost_merges.h - Make the notes of relinks.h again for the merges that a restore has lost.
 *
 * The chapter's feed has those notes, and the facts of members/merge_facts.h (R29.17). */
#ifndef CHAPTERD_APPLICATIONS_LOST_MERGES_H
#define CHAPTERD_APPLICATIONS_LOST_MERGES_H

#include "chapterd/status.h"

struct node;

/* Once after a recovery, make the notes and separate the private fields of merges that are
 * undone.  Return REFUSED if members may not change now. */
enum status lost_merges_recover(struct node *node) MUST_CHECK;

#endif
