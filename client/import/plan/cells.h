/* SPDX-License-Identifier: MPL-2.0 */
/* cells.h - Apply proto/members/three_way.h to the rows of an import.
 *
 * matched_row.c calls this module for each row.  The verdicts stay in import->cells, for
 * cell_notices.h and apply/bases.h. */
#ifndef CHAPTERCTL_PLAN_CELLS_H
#define CHAPTERCTL_PLAN_CELLS_H

#include "client/import/state.h"

/* In a mirror, every cell applies. */
bool cells_are_judged(const struct import *import);
/* Call this before each pass over the rows. */
void cells_begin(struct import *import);
/* Forget the previous row. */
void cells_next_row(struct import *import);
/* Read the member's note. */
void cells_prepare(struct import *import, const struct csv_row *row,
                   const struct import_member *member);
/* Judge the cells of the row in import->plan, and plan it again with those that apply. */
void cells_judge(struct import *import, const struct csv_row *row);
/* Judge only the row's refusal of mail.  Return true if it is to be stored. */
bool cells_judge_refusal(struct import *import, const struct csv_row *row,
                         const struct import_member *member);
/* Read the cells of a row that adds a member. */
void cells_read_new(struct import *import, const struct csv_row *row);
/* Return the column of the file from which a field is read, or COLUMN_NONE. */
size_t cells_source(const struct import *import, size_t column);

#endif
