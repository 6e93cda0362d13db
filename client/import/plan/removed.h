/* SPDX-License-Identifier: MPL-2.0 */
/* removed.h - Recognize a row as a member who was removed.
 *
 * A mirror gives such a member their record back.  Other imports leave the row to a review,
 * and also a row with the name of someone who was erased or transferred. */
#ifndef CHAPTERCTL_PLAN_REMOVED_H
#define CHAPTERCTL_PLAN_REMOVED_H

#include "client/import/match/match.h"
#include "client/import/state.h"

/* A zeroed struct is empty. */
struct removed {
    bool fetched;
    json_t *by_key; /* struct key -> [member], in reverse order; NULL if there are none */
};

/* Fetch those members, unless that has been done.  Report any failure. */
enum exit_code removed_fetch(struct import *import, struct removed *removed) MUST_CHECK;
/* Return the one whom the planned row adds, as "members.removed" lists them, or NULL. */
json_t *removed_match(const struct removed *removed, const struct import *import,
                      const struct csv_row *row);
/* If the planned row would add such a person, reject it for a review.  Set *out_skipped instead
 * if the user has turned this row down before.  Report any failure. */
enum exit_code removed_hold(struct import *import, struct removed *removed,
                            const struct csv_row *row, struct match_verdict *verdict,
                            bool *out_skipped) MUST_CHECK;
/* Queue the planned row of a mirror as the return of that member. */
enum status removed_bring_back(struct import *import, uint64_t line, json_t *member) MUST_CHECK;
void removed_done(struct removed *removed);

#endif
