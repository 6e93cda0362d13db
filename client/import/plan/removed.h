/* SPDX-License-Identifier: MPL-2.0 */
/* removed.h - Recognize a row as a member who was removed after the file was saved.
 *
 * Such a row is imported, but the web UI warns about it. */
#ifndef CHAPTERCTL_PLAN_REMOVED_H
#define CHAPTERCTL_PLAN_REMOVED_H

#include "client/import/state.h"

/* A zeroed struct is empty. */
struct removed {
    json_t *by_key; /* folded name or address -> [{name, email}]; NULL if there are none */
};

/* Fetch those members.  Report any failure. */
enum exit_code removed_fetch(struct import *import, struct removed *removed) MUST_CHECK;
/* Check whether the planned row adds one of them. */
bool removed_match(const struct removed *removed, const struct import *import,
                   const struct csv_row *row);
void removed_done(struct removed *removed);

#endif
