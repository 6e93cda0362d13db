/* SPDX-License-Identifier: MPL-2.0 */
/* pairing.h - Pair the rows that a list has gained with the members whose rows it has lost.
 *
 * match.h looks at one row at a time, so it cannot tell a corrected name from a relative.  The
 * whole file can: either the member's own row is still there, or it has become this row.  A
 * member's note (proto/members/base.h) shows whether the list had a row for them last time.
 * matches.c runs this module after the join, and passes its results to match_paired_row(). */
#ifndef CHAPTERCTL_PAIRING_H
#define CHAPTERCTL_PAIRING_H

#include "client/import/match/match.h"
#include "client/import/state.h"

/* Match a row as the import would. */
typedef enum status pairing_match(struct import *import, const struct csv_row *row,
                                  struct row_keys *keys, const struct findings *findings,
                                  struct pairing pairing, struct match_verdict *out_verdict);
/* Fill in import->pairings.  cells_begin() must have identified the list. */
enum exit_code pairing_find(struct import *import, pairing_match *match) MUST_CHECK;
struct pairing pairing_of(const struct import *import, uint64_t line);

#endif
