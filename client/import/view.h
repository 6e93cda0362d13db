/* SPDX-License-Identifier: MPL-2.0 */
/* view.h - what whoever asked for an import sees of it while it goes on.
 * chapterctl prints it; a page in a browser would draw it. */
#ifndef CHAPTERCTL_VIEW_H
#define CHAPTERCTL_VIEW_H

#include "client/csv/row.h"
#include "client/import/existing.h"

struct import; /* state.h; a view reads it */

enum difference_kind {
    DIFFERS_ONLY_IN_FILE,
    DIFFERS_ONLY_HERE,
    DIFFERS_FIELD,
    DIFFERS_UNCLEAR, /* an import would reject the row */
    DIFFERENCE_KINDS
};

/* Between the file and the members.  What does not apply is 0, NULL or of size 0. */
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

/* What only a person can say; the import ends without it, and tells the same as an error. */
enum import_question {
    QUESTION_ENCODING, /* import->input.guess has the readings */
    QUESTION_DATES,    /* does the day or the month come first? */
    QUESTION_COLUMNS   /* which column is the name? */
};

/* A function that is NULL is not called. */
struct import_view {
    void *context;
    void (*asked)(void *context, struct import *import, enum import_question question);
    /* There may be new notices. */
    void (*noticed)(void *context, struct import *import);
    /* import->plan is what the row asks for; member is NULL if it means none. */
    void (*planned)(void *context, struct import *import, const struct csv_row *row,
                    const struct import_member *member);
    /* The daemon did not take the row. */
    void (*refused)(void *context, struct import *import, const struct csv_row *row,
                    const char *reason);
    /* Only if the file is to be compared. */
    void (*differs)(void *context, struct import *import, const struct difference *difference);
    /* All went well: import->counts are final. */
    void (*finished)(void *context, struct import *import);
};

#endif
