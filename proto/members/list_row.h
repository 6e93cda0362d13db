/* SPDX-License-Identifier: MPL-2.0 */
/* list_row.h - Encode what a judged row (three_way.h) leaves in the member's note.
 *
 * The importer and PUT write it, and daemon/members/list_rows.h stores it:
 *
 *   [list, cells]
 *   [list, cells, {field: text or nil}, file, number]   if cells wait
 *
 * The cells are a note (base.h) with only this list. */
#ifndef CHAPTERD_PROTO_LIST_ROW_H
#define CHAPTERD_PROTO_LIST_ROW_H

#include "proto/members/three_way.h"

#define LIST_ROW_FILE_MAX 255

/* Return false, and write nothing, if the note says that already. */
bool list_row_write(const struct base *base, const struct three_way *row,
                    struct mp_writer *writer);
/* Say that the list has lost the member's row. */
void list_row_write_absent(uint32_t list, struct mp_writer *writer);

#endif
