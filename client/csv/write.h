/* SPDX-License-Identifier: MPL-2.0 */
/* write.h - Write CSV cells that a spreadsheet program cannot mistake for formulas.
 *
 * Cells are quoted as RFC 4180 specifies.  The export, the rejects file and the spreadsheet
 * readers write their cells through this module. */
#ifndef CHAPTERCTL_WRITE_H
#define CHAPTERCTL_WRITE_H

#include <stdio.h>

#include "proto/mp.h"

/* Remove the ' that csv_write_cell() puts before a cell that starts with =, +, -, @, tab or CR.
 * A spreadsheet would treat such a cell as a formula.  Every text is restored exactly, even one
 * that starts with '. */
struct slice csv_restore(struct slice cell);
void csv_write_cell(FILE *stream, char separator, struct slice text);

#endif
