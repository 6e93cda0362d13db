/* SPDX-License-Identifier: MPL-2.0 */
/* rejected_before.h - Recognize the rows of a rejects file that have not been fixed. */
#ifndef CHAPTERCTL_REJECTED_BEFORE_H
#define CHAPTERCTL_REJECTED_BEFORE_H

#include "client/import/match/match.h"
#include "client/import/state.h"

/* Return the reason to reject a row of a rejects file again, or NULL.  A row that was not fixed
 * must not be accepted merely because the rows that it conflicted with are absent from this
 * file. */
const char *rejected_before_reason(const struct import *import, const struct csv_row *row,
                                   const struct match_verdict *verdict);

#endif
