/* SPDX-License-Identifier: MPL-2.0 */
/* status_column.h - Define a column that bears on status or consent.
 *
 * status_columns.c fills in this struct and shares it with categories.c and row_status.c. */
#ifndef CHAPTERCTL_STATUS_COLUMN_H
#define CHAPTERCTL_STATUS_COLUMN_H

#include "client/import/interpret/claims.h"
#include "client/import/interpret/meaning.h"

struct status_column {
    size_t at;
    char label[CLAIMS_LABEL_SIZE]; /* the column's name in a map line */
    struct meaning_column kind;
    struct meaning meanings[DISTINCT_MAX]; /* of the column's distinct values */
    struct meaning of_blank;
    bool gives_kind; /* a category that the map says is an organization or an affiliate */
    bool second;     /* a status column that lost to another one */
    bool weak;       /* a yes or no such as "Active", which the status column outweighs */
    /* The questions that were raised while the rows were converted. */
    bool asked; /* which categories are members */
    bool asked_blank;
    bool asked_conflict;
};

#endif
