/* SPDX-License-Identifier: MPL-2.0 */
/* stale_limits.h - Let true changes through that would look like stale cells (replaced.h).
 *
 * These five are the only limits of that rule.  Each function checks whether its limit applies.
 * The gate calls the second, and the importer calls the others. */
#ifndef CHAPTERD_PROTO_STALE_LIMITS_H
#define CHAPTERD_PROTO_STALE_LIMITS_H

#include "proto/members/paid_time.h"
#include "proto/members/replaced.h"

struct stale_file {
    bool by_script; /* no person attends the import, and the file is not the source's */
    uint64_t rows;
    uint64_t members; /* the active members who are expected in the chapter's list */
};

/* What a row shows about the version of the member from which it was copied. */
enum stale_copy {
    COPY_NONE,     /* it has no id */
    COPY_UNDATED,  /* it has an id, but neither `seq` nor `updated` */
    COPY_OUTDATED, /* the member has changed since */
    COPY_CURRENT
};

bool stale_limit_file_of_changes(const struct stale_file *file, enum stale_copy copy);
/* An edit is about to change the field from `now` to `value`. */
bool stale_limit_edit_taken_back(const struct replaced *note, struct slice field,
                                 struct slice now, struct slice value);
/* The file lacks `dropped` of the active members whom a list has had.  The limit applies to the
 * inactive members without a row. */
bool stale_limit_row_dropped(const struct stale_file *file, uint64_t dropped);
/* A file with a new header has `shared` of the `columns` of a known list.  That includes the
 * columns whose headings have moved on by a year. */
bool stale_limit_header_changed(size_t shared, size_t columns);
/* `end` is the row's end date, if that cell is not stale. */
bool stale_limit_late_return(const struct replaced *note, struct paid_term stored,
                             struct slice end, int32_t today);

#endif
