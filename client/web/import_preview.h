/* SPDX-License-Identifier: MPL-2.0 */
/* import_preview.h - an import as the page shows it: what the columns hold, each change field by
 * field, and what only a person can decide. */
#ifndef CHAPTERCTL_IMPORT_PREVIEW_H
#define CHAPTERCTL_IMPORT_PREVIEW_H

#include <jansson.h>

#include "client/import/import.h"

/* columns: [{name, holds, example}], and map: [line], what was chosen for them;
 * countries: {as the list writes it: its code, or ""};
 * rows: [{action: add|change|ask|reject, line, id, name, reason, fields: [{field, old, new}]}],
 * refused: [{line, reason}] by the daemon, and notices: [{line, column, code, text}], of each
 * sort so many as people look at;
 * read, added, changed, same, rejected, doubtful (of those), absent: numbers of all rows;
 * import: its number, encoding: of the file;
 * question: encoding|dates|columns, which ends it, with readings: [{encoding, example}]. */
struct import_preview {
    json_t *object;
    uint64_t shown[PLAN_REJECT + 1]; /* rows, by what becomes of them */
    uint64_t noticed;                /* where the next notice stands */
    bool failed;                     /* out of memory */
};

/* False without memory. */
bool import_preview_init(struct import_preview *preview) MUST_CHECK;
void import_preview_done(struct import_preview *preview);
struct import_view import_preview_view(struct import_preview *preview);

#endif
