/* SPDX-License-Identifier: MPL-2.0 */
/* stale_notices.h - Tell the user where a row and the work done here disagree.
 *
 * That covers the cells that stale.h has skipped, emptied cells, edits that the row replaces,
 * and people whom it brings back.  decide.c calls this module for each row of a member. */
#ifndef CHAPTERCTL_PLAN_STALE_NOTICES_H
#define CHAPTERCTL_PLAN_STALE_NOTICES_H

#include "client/import/state.h"

/* For a member with layers, call linked_derive() for import->after first. */
void stale_notices_add(struct import *import, const struct csv_row *row,
                       const struct import_member *member);

#endif
