/* SPDX-License-Identifier: MPL-2.0 */
/* unpublished_merges.h - Publish the notes of relinks.h that this chapter's feed lacks.
 *
 * A note is unpublished if the feed was full, or if the conversion of the store has made it.
 * hq_merges.c calls this module after each start, until it succeeds. */
#ifndef CHAPTERD_APPLICATIONS_UNPUBLISHED_MERGES_H
#define CHAPTERD_APPLICATIONS_UNPUBLISHED_MERGES_H

#include "chapterd/status.h"

struct node;

/* Publish those notes and the facts of their merges, so that they outlast a restore.  Return
 * REFUSED if members may not change now. */
enum status unpublished_merges_publish(struct node *node) MUST_CHECK;

#endif
