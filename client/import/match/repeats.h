/* SPDX-License-Identifier: MPL-2.0 */
/* repeats.h - Reduce several rows for one person to the latest row.
 *
 * A list may have one row for each membership year, and a form may be answered twice.  If the
 * join finds rows that share a key, matches.c reads the file once more and hands those rows to
 * this module.  The latest row then stands for the person, with the earliest join date and the
 * contact details that it lacks.  Memory use stays fixed. */
#ifndef CHAPTERCTL_REPEATS_H
#define CHAPTERCTL_REPEATS_H

#include "client/base/sorter.h"
#include "client/csv/row.h"

#define REPEATS_QUESTION "several-rows"

struct import;
struct repeats;

/* Check whether the columns suggest one row for each term of a membership. */
bool repeats_expected(const struct import *import);

/* Take over *lines, the sorter `repeats` of a finished join.  This and the following functions
 * may return NO_MEMORY, or NO_SPACE or IO with errno. */
enum status repeats_new(struct import *import, struct sorter **lines,
                        struct repeats **out_repeats) MUST_CHECK;
void repeats_free(struct repeats **repeats);

/* Set the import's current row aside if it shares a key with another row.  Return NOT_FOUND if
 * it does not.  Rows must be passed in file order. */
enum status repeats_collect(struct repeats *repeats, const struct csv_row *row) MUST_CHECK;
/* Decide about the rows that were set aside, and visit those that are not superseded.  May also
 * return INTERRUPTED. */
typedef enum status repeats_visit(struct import *import, const struct csv_row *row);
enum status repeats_resolve(struct repeats *repeats, repeats_visit *visit) MUST_CHECK;

enum repeat_kind {
    REPEAT_NONE,       /* the row is matched as usual */
    REPEAT_LATEST,     /* the row stands for the person */
    REPEAT_SUPERSEDED, /* other_line stands for the person */
    REPEAT_SHARED,     /* someone else on an earlier row has the same member number */
    REPEAT_UNCLEAR     /* other_line differs, and neither row is known to win */
};

struct repeat {
    enum repeat_kind kind;
    uint64_t other_line;
    const struct csv_row *row; /* the row to import, valid until the next call */
};
/* Get the decision about a row.  Rows must be passed in file order.  repeats may be NULL. */
enum status repeats_take(struct repeats *repeats, const struct csv_row *row,
                         struct repeat *out_repeat) MUST_CHECK;

#endif
