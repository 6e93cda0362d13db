/* SPDX-License-Identifier: MPL-2.0 */
/* row_end.h - Find out when a row's membership ends, and whether it is paid.
 *
 * values_row.c calls this module for each row, after it has read the row's status. */
#ifndef CHAPTERCTL_ROW_END_H
#define CHAPTERCTL_ROW_END_H

#include "client/import/interpret/row_status.h"

/* Complete the result of row_status_read().  Its status may change. */
void row_end_read(struct status_columns *columns, const struct csv_row *row,
                  struct row_status *result);

#endif
