/* SPDX-License-Identifier: MPL-2.0 */
/* stale_limits.c - State each limit with its reason. */
#include "proto/members/stale_limits.h"

#include "proto/base/date.h"

#define RETURN_DAYS 90

static bool lacks_most_members(const struct stale_file *file)
{
    return file->rows * 2 < file->members;
}

/* 1. A file of changes is never stale.  People change an export, and scripts send a few rows,
 * in order to set these very values, even former ones.  A row that shows itself to be outdated
 * is no such change. */
bool stale_limit_file_of_changes(const struct stale_file *file, enum stale_copy copy)
{
    return copy == COPY_NONE ? file->by_script && lacks_most_members(file)
                             : copy != COPY_OUTDATED;
}

/* 2. An edit that takes back an edit notes nothing, unless a list has agreed in between.  No
 * list had the mistaken value, so a list that brings it later reports a real change. */
bool stale_limit_edit_taken_back(const struct replaced *note, struct slice field,
                                 struct slice now, struct slice value)
{
    return replaced_is_unseen(note, field, value, now);
}

/* 3. A list that has dropped an inactive member agrees with that status.  Many secretaries
 * delete the rows of those who leave, so a new row means that the member has returned.  A
 * file that lacks over a tenth of the active members too may only be filtered or cut off. */
bool stale_limit_row_dropped(const struct stale_file *file, uint64_t dropped)
{
    return dropped * 10 <= file->members && !lacks_most_members(file);
}

/* 4. A new header takes over the agreements of the most similar list, if it lacks at most one
 * of its columns.  A sheet that gains or renames a column is still the same sheet. */
bool stale_limit_header_changed(size_t shared, size_t columns)
{
    return shared + 1 >= columns;
}

/* 5. A later end date brings back someone who left, if that edit is over 90 days old.  The
 * person has paid again.  A payment that is imported sooner may be from before the edit. */
bool stale_limit_late_return(const struct replaced *note, struct paid_term stored,
                             struct slice end, int32_t today)
{
    return member_status_of(stored.status) == MEMBER_LEFT &&
           slice_compare(end, stored.expires) > 0 &&
           today > (int64_t)(note->status_s / DATE_SECONDS) + RETURN_DAYS;
}
