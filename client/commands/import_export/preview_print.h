/* SPDX-License-Identifier: MPL-2.0 */
/* preview_print.h - Print an import's preview (import/plan/preview.h) as text.
 *
 * import_print.c calls this module when an import has finished.  Lines fit the terminal, or 80
 * columns if there is none.  With `verbose`, no value or country is left out. */
#ifndef CHAPTERCTL_PREVIEW_PRINT_H
#define CHAPTERCTL_PREVIEW_PRINT_H

#include <jansson.h>
#include <stdbool.h>

void preview_print_columns(const json_t *preview, bool verbose);
void preview_print_rows(const json_t *preview);
void preview_print_totals(const json_t *preview, bool verbose);
/* Take ownership of outcome. */
void preview_print_outcome(json_t *outcome);

#endif
