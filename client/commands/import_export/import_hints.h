/* SPDX-License-Identifier: MPL-2.0 */
/* import_hints.h - Add to an import's messages what only the terminal needs.
 *
 * The importer's texts also appear on pages, so they name no option or command.  The commands
 * `import`, `export --diff` and `source run` get that advice here, by the message's code. */
#ifndef CHAPTERCTL_IMPORT_HINTS_H
#define CHAPTERCTL_IMPORT_HINTS_H

#include <jansson.h>

#include "client/base/options.h"

#define IMPORT_HINT_SIZE 320

/* Write the advice that follows a notice or a refusal with this code, beginning with ". ".  It
 * may be empty.  Return out. */
const char *import_hint(const struct options *options, const char *code,
                        char out[IMPORT_HINT_SIZE]);
/* Name the row of an object from row_place_add().  The line is given too if an editor shows
 * another number than a spreadsheet.  Return out. */
const char *import_hint_place(const json_t *place, char out[IMPORT_HINT_SIZE]);

#endif
