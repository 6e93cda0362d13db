/* SPDX-License-Identifier: MPL-2.0 */
/* reviewed.h - Ask the daemon whether an earlier import has left a row to a review. */
#ifndef CHAPTERCTL_PLAN_REVIEWED_H
#define CHAPTERCTL_PLAN_REVIEWED_H

#include "client/import/match/match.h"
#include "client/import/state.h"

enum reviewed { REVIEWED_NEVER, REVIEWED_WAITS, REVIEWED_SKIPPED };

/* Look up the row that import->plan adds.  Both functions report any failure. */
enum exit_code reviewed_find(struct import *import, enum reviewed *out) MUST_CHECK;
/* Reject the planned row if it only looks like a newcomer's (PAIRING_NEW), because it was in
 * the list before and a review has not admitted it. */
enum exit_code reviewed_hold(struct import *import, uint64_t line,
                             struct match_verdict *verdict) MUST_CHECK;

#endif
