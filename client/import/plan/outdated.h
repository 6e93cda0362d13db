/* SPDX-License-Identifier: MPL-2.0 */
/* outdated.h - Find the stored facts that a row ends although it has no value for them.
 *
 * A list says that somebody is a member again, or for life, by leaving a cell empty or by a
 * date in another column.  matched_row.c calls this module before it plans a member's row. */
#ifndef CHAPTERCTL_PLAN_OUTDATED_H
#define CHAPTERCTL_PLAN_OUTDATED_H

#include "client/import/state.h"

/* Set may_get_mail, end_withdrawn and status_as_new in import->plan.  import->values and the
 * plan's stored term must be the member's.  `several` says that the row is the latest of
 * several for this person. */
void outdated_find(struct import *import, const struct csv_row *row, bool several,
                   const struct import_member *member);

#endif
