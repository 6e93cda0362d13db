/* SPDX-License-Identifier: MPL-2.0 */
/* consent.h - Apply a row's unsubscription even if the rest of the row cannot be used.
 *
 * decide.c calls this module for each row. */
#ifndef CHAPTERCTL_PLAN_CONSENT_H
#define CHAPTERCTL_PLAN_CONSENT_H

#include "client/import/match/match.h"
#include "client/import/state.h"

/* If the row unsubscribes a member's address and has no name, match it with that member and
 * plan only the unsubscription. */
enum status consent_match_nameless(struct import *import, const struct csv_row *row,
                                   struct match_verdict *verdict,
                                   struct import_member *out_member) MUST_CHECK;
/* Queue the unsubscription in a rejected row, if the row's member or address is known. */
enum status consent_keep_from_rejected(struct import *import, const struct csv_row *row,
                                       const struct match_verdict *verdict) MUST_CHECK;
/* Add the row's unsubscription to the plan if so far only a mirrored list has made it, so that
 * this list cannot take it back.  Return true if it was added. */
bool consent_repeat(struct import *import, const struct csv_row *row,
                    const struct import_member *member);

#endif
