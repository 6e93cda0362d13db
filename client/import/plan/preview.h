/* SPDX-License-Identifier: MPL-2.0 */
/* preview.h - Gather what an import has understood, so that the user can check it.
 *
 * The preview has the meaning of each column with examples, a few complete members, and totals.
 * decide.c passes it every planned row, and send.c withdraws the rows that the daemon refuses.
 * The terminal, --json and the web UI all show the result of preview_describe().  Memory use
 * does not grow with the file. */
#ifndef CHAPTERCTL_PREVIEW_H
#define CHAPTERCTL_PREVIEW_H

#include <jansson.h>

#include "client/csv/row.h"
#include "client/import/match/existing.h"

struct import;
struct plan;
struct preview;

/* Create a preview, after the columns are final.  May return NO_MEMORY. */
enum status preview_new(const struct import *import, struct preview **out_preview) MUST_CHECK;
void preview_free(struct preview **preview);

/* Add the row in import->plan, unless it is rejected.  member is NULL for a new member.  This
 * and the next function may return NO_MEMORY, or NO_SPACE or IO with errno. */
enum status preview_add(struct import *import, const struct csv_row *row,
                        const struct import_member *member) MUST_CHECK;
/* Count an existing member who stays.  plan is NULL unless they change without having a row. */
void preview_count_member(struct import *import, const struct import_member *member,
                          const struct plan *plan);
/* Count the current row's new member again, with the fields that come back after a removal. */
void preview_count_return(struct import *import, const json_t *kept);
/* Count the members that were not loaded. */
void preview_count_others(struct import *import);
/* Take back the current row of a later pass.  Call this in line order. */
enum status preview_withdraw(struct import *import) MUST_CHECK;

/* Return the fields that the row in import->plan leaves its member with: the name, the standard
 * fields, then the rest.  member is NULL for a new member. */
json_t *preview_fields(const struct import *import, const struct import_member *member);
/* Return the chapter's {members, never_expire, classes} after the import. */
json_t *preview_outcome(const struct import *import);
/* Return {outcome, columns, rows, totals} as client/doc/json.md describes them, or NULL if
 * memory runs out. */
json_t *preview_describe(struct import *import);

#endif
