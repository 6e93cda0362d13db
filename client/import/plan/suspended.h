/* SPDX-License-Identifier: MPL-2.0 */
/* suspended.h - Limit an import at a suspended chapter to the unsubscriptions in the file.
 *
 * The daemon of such a chapter refuses a request that holds any other change.  decide.c
 * therefore rejects the other changes, and sends each unsubscription by itself. */
#ifndef CHAPTERCTL_IMPORT_SUSPENDED_H
#define CHAPTERCTL_IMPORT_SUSPENDED_H

#include "client/import/state.h"

/* Reject the planned row unless it only unsubscribes the member.  An unsubscription among other
 * changes is still requested. */
enum status suspended_check_row(struct import *import, const struct csv_row *row,
                                const struct import_member *member) MUST_CHECK;
/* After the last row, fail if the import can do nothing of what it was asked to do. */
enum exit_code suspended_check(const struct import *import) MUST_CHECK;

#endif
