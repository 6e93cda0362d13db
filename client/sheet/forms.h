/* SPDX-License-Identifier: MPL-2.0 */
/* forms.h - Declare the readers for the two spreadsheet formats, .xlsx and .ods.
 *
 * sheet.c calls one of them after it has identified the format. */
#ifndef CHAPTERCTL_SHEET_FORMS_H
#define CHAPTERCTL_SHEET_FORMS_H

#include "client/sheet/grid.h"
#include "client/sheet/package.h"
#include "client/sheet/sheet.h"

/* Work like sheet_read(), but do not set a reason.  out_sheet->number is the first sheet to
 * try.  grid must be zeroed except for its stream. */
enum status xlsx_read(struct package *package, struct grid *grid, struct progress *progress,
                      struct sheet *out_sheet) MUST_CHECK;
enum status ods_read(struct package *package, struct grid *grid, struct progress *progress,
                     struct sheet *out_sheet) MUST_CHECK;

#endif
