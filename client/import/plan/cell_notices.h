/* SPDX-License-Identifier: MPL-2.0 */
/* cell_notices.h - Tell the user about the cells that cells.h keeps out of an import. */
#ifndef CHAPTERCTL_PLAN_CELL_NOTICES_H
#define CHAPTERCTL_PLAN_CELL_NOTICES_H

#include "client/import/state.h"

/* Call this for a member's row, after bases_note_row(). */
enum status cell_notices_add(struct import *import, uint64_t line,
                             const struct import_member *member) MUST_CHECK;
/* After the last row, offer to apply the cells that wait. */
void cell_notices_ask(struct import *import);

#endif
