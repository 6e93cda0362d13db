/* SPDX-License-Identifier: MPL-2.0 */
/* life_mark.h - Keep the mark of a membership for life (proto/members/life.h).
 *
 * fields_merge() turns expires=life into the mark.  An end date removes it, and so does an
 * empty cell that a mirror sends or a reviewer accepts.  Any other empty end date says nothing.
 * The mark outlasts every status, so that a wrong one can be corrected. */
#ifndef CHAPTERD_GATE_LIFE_MARK_H
#define CHAPTERD_GATE_LIFE_MARK_H

#include "daemon/own/fields.h"
#include "daemon/own/write.h"

/* Describe the end of the membership in the scratch area: a date, LIFE_WORD or nothing. */
struct field_edit life_mark_end(struct write_scratch *scratch);
/* Take back the edit of that end. */
void life_mark_revert_end(struct write_scratch *scratch);
/* Bring the mark into line with the change in the scratch area. */
void life_mark_apply(struct write_scratch *scratch, const struct write_op *op);

#endif
