/* SPDX-License-Identifier: MPL-2.0 */
/* matches.h - Find the member that each row of a file describes.
 *
 * This module runs the steps of client/import/match/ in order. */
#ifndef CHAPTERCTL_MATCHES_H
#define CHAPTERCTL_MATCHES_H

#include "client/import/match/match.h"
#include "client/import/match/repeats.h"
#include "client/import/state.h"

/* Join the keys of all rows with the keys of the members. */
enum exit_code matches_find(struct import *import) MUST_CHECK;
/* Match the next row.  Rows must be passed in file order. */
enum status matches_take(struct import *import, const struct repeat *repeat,
                         struct row_keys *keys, struct match_verdict *verdict) MUST_CHECK;

#endif
