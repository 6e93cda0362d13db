/* SPDX-License-Identifier: MPL-2.0 */
/* decide.h - Decide whether each row adds a member, changes one or is rejected.
 *
 * import.c calls this module after matches_find() and before anything is sent.  diff.c
 * uses it for `export --diff`. */
#ifndef CHAPTERCTL_DECIDE_H
#define CHAPTERCTL_DECIDE_H

#include "client/import/state.h"

/* Decide on every row.  Count it, show it, and either save its request or reject it. */
enum exit_code decide_rows(struct import *import) MUST_CHECK;
/* Decide on one row without counting, showing or saving it.  The decision is in import->plan,
 * and the matching member's values are in import->values.  Rows must be passed in file
 * order.  *row is replaced if earlier rows for the person complete it.  Return NOT_FOUND if
 * the row describes no member or is superseded. */
enum status decide_row(struct import *import, const struct csv_row **row,
                       struct import_member *out_member) MUST_CHECK;
/* Queue new requests for the rows in import->stale, after another matches_find(). */
enum exit_code decide_stale_rows(struct import *import) MUST_CHECK;

#endif
