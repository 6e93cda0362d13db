/* SPDX-License-Identifier: MPL-2.0 */
/* reverts.h - Warn when a row is older than an edit that it would undo.
 *
 * A row is as old as its file, or as its own timestamp if that is earlier.  If the member has
 * changed since then, the member's history shows which fields did.  decide.c calls this module
 * for each row that changes a member. */
#ifndef CHAPTERCTL_REVERTS_H
#define CHAPTERCTL_REVERTS_H

#include "client/import/plan/edits.h"
#include "client/import/state.h"

#define REVERTS_EDIT "reverts-edit" /* the code of the warning */

struct reverts {
    size_t updated; /* this and seq are canonical columns, or COLUMN_NONE */
    size_t seq;
    size_t recorded; /* a column of the file, or COLUMN_NONE */
    struct edits edits;
    unsigned
        look_ups[2]; /* for members that were not edited by hand, and for those that were */
    bool confirmed;  /* a history has shown that a row undoes an edit */
};

/* Report any failure.  Call reverts_done() in either case. */
enum exit_code reverts_init(struct reverts *reverts, const struct import *import) MUST_CHECK;
void reverts_done(struct reverts *reverts);
/* Check whether the member has certainly changed after the row was written.  If `row` is NULL,
 * compare with the file. */
bool reverts_row_is_older(const struct reverts *reverts, const struct import *import,
                          const struct csv_row *row, const struct import_member *member);
/* Check whether the row in import->plan would end a suspension although nobody decided that. */
bool reverts_lifts_suspension(const struct reverts *reverts, const struct import *import,
                              const struct csv_row *row, const struct import_member *member);
/* Warn about the changes in import->plan. */
void reverts_check(struct reverts *reverts, struct import *import, const struct csv_row *row,
                   const struct import_member *member);

#endif
