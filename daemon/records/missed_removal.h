/* SPDX-License-Identifier: MPL-2.0 */
/* missed_removal.h - Remember a member of a restored copy who has been removed since.
 *
 * apply.c and recovery/reissue.c call this module before they delete the member's fields. */
#ifndef CHAPTERD_RECORDS_MISSED_REMOVAL_H
#define CHAPTERD_RECORDS_MISSED_REMOVAL_H

#include "proto/record.h"

struct node;

/* Let lists recognize the member (gone.h).  If the member was merged away, also keep the
 * copy's version in the history, because the merge may be undone (R29.17). */
enum status missed_removal_note(struct node *node, const struct change *row) MUST_CHECK;

#endif
