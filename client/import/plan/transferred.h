/* SPDX-License-Identifier: MPL-2.0 */
/* transferred.h - Recognize a row without an id as a member who moved to another chapter.
 *
 * The daemon refuses the id of such a member.  Their name and e-mail address remain only in the
 * history, so decide.c fetches those once and checks each row that would add a member. */
#ifndef CHAPTERCTL_TRANSFERRED_H
#define CHAPTERCTL_TRANSFERRED_H

#include "client/import/state.h"

/* A zeroed struct is empty. */
struct transferred {
    json_t *by_key; /* folded name or address -> [{name, email}]; NULL if there are none */
};

enum exit_code transferred_fetch(struct import *import,
                                 struct transferred *transferred) MUST_CHECK;
/* Reject the row if import->plan would add one of these people. */
void transferred_check(const struct transferred *transferred, struct import *import,
                       const struct csv_row *row);
/* Fetch instead the members who were removed, and not transferred, after the file was saved.
 * The web UI warns about rows that add them again.  Report any failure. */
enum exit_code transferred_fetch_removed(struct import *import,
                                         struct transferred *removed) MUST_CHECK;
/* Check whether the planned row adds one of the fetched members. */
bool transferred_match(const struct transferred *transferred, const struct import *import,
                       const struct csv_row *row);
void transferred_done(struct transferred *transferred);

#endif
