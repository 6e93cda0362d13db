/* SPDX-License-Identifier: MPL-2.0 */
/* secrets.h - Keep passwords, their hashes and tokens out of an import.
 *
 * A web site's list of users often has them.  Such a column is left out even if the map keeps
 * it, and rows.c empties its cells before any step can store or show them. */
#ifndef CHAPTERCTL_SECRETS_H
#define CHAPTERCTL_SECRETS_H

#include "client/import/interpret/survey.h"

/* Check whether a header names a secret. */
bool secrets_named(struct slice header);
/* Leave out the columns whose header, or whose cells so far, show that they are secret. */
void secrets_find(struct survey *survey);
/* Return the row without its secrets, which is either row itself or out_copy. */
const struct csv_row *secrets_hide(const struct survey *survey, const struct csv_row *row,
                                   struct csv_row *out_copy);

#endif
