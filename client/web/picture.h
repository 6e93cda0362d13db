/* SPDX-License-Identifier: MPL-2.0 */
/* picture.h - an import as the page shows it: what the columns hold, each change field by
 * field, and what only a person can decide. */
#ifndef CHAPTERCTL_PICTURE_H
#define CHAPTERCTL_PICTURE_H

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
struct picture {
    json_t *object;
    uint64_t shown[PLAN_REJECT + 1]; /* rows, by what becomes of them */
    uint64_t noticed;                /* where the next notice stands */
    bool failed;                     /* out of memory */
};

/* False without memory. */
bool picture_init(struct picture *picture) MUST_CHECK;
void picture_done(struct picture *picture);
struct import_view picture_view(struct picture *picture);

#endif
