/* SPDX-License-Identifier: MPL-2.0 */
/* view.h - Define the callbacks through which an import shows its results.
 *
 * The import calls them as it runs.  The CLI implements them to print text
 * (import_print.c and diff_print.c in commands/import_export/), and the web UI to build a
 * preview (web/import_preview.c). */
#ifndef CHAPTERCTL_VIEW_H
#define CHAPTERCTL_VIEW_H

#include "client/csv/row.h"
#include "client/import/match/existing.h"

struct import; /* defined in state.h; a view only reads it */

enum difference_kind {
    DIFFERS_ONLY_IN_FILE,
    DIFFERS_ONLY_HERE,
    DIFFERS_FIELD,
    DIFFERS_UNCLEAR, /* an import would reject the row */
    DIFFERENCE_KINDS
};

/* A difference between the file and the members.  Fields that do not apply are 0, NULL or
 * empty. */
struct difference {
    enum difference_kind kind;
    uint64_t line;
    const uint8_t *id; /* the member's */
    struct slice name;
    const char *field;
    struct slice file; /* the field's text in the file */
    struct slice here;
    const char *reason;
};

/* Any callback may be NULL. */
struct import_view {
    void *context;
    /* Called when questions stop the import, which may be before the header is known. */
    void (*asked)(void *context, struct import *import);
    /* Called when there may be new notices. */
    void (*noticed)(void *context, struct import *import);
    /* Called for each row, with the decision in import->plan.  member is NULL if no member
     * matches. */
    void (*planned)(void *context, struct import *import, const struct csv_row *row,
                    const struct import_member *member);
    /* Called when the daemon refuses a row.  cause is its code for the reason, or "". */
    void (*refused)(void *context, struct import *import, const struct csv_row *row,
                    const char *reason, const char *cause);
    /* Called for each difference, only when comparing. */
    void (*differs)(void *context, struct import *import, const struct difference *difference);
    /* Called on success, when import->counts is final. */
    void (*finished)(void *context, struct import *import);
    /* Called for each active member that no row matches.  A mirror adds applicants, and names
     * the members that it removes only in a dry run. */
    void (*absent)(void *context, struct import *import, const struct import_member *member);
};

#endif
