/* SPDX-License-Identifier: MPL-2.0 */
/* agreements.h - Tell the daemon with which edits the list has caught up (plan/stale.h).
 *
 * The agreements are collected during the plan and sent after the changes.  If the import is
 * interrupted in between, the next one finds them again. */
#ifndef CHAPTERCTL_APPLY_AGREEMENTS_H
#define CHAPTERCTL_APPLY_AGREEMENTS_H

#include "client/import/state.h"

/* Collect the agreements of the row in import->plan. */
enum status agreements_add_row(struct import *import, const struct csv_row *row,
                               const struct import_member *member) MUST_CHECK;
/* Do the same for the members without a row, after absent_plan().  Report any failure. */
enum exit_code agreements_add_dropped(struct import *import) MUST_CHECK;
/* Report any failure. */
enum exit_code agreements_send(struct import *import) MUST_CHECK;

#endif
