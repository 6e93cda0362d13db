/* SPDX-License-Identifier: MPL-2.0 */
/* matched_row.h - Plan a row once its match is known.
 *
 * This module applies the rules about a member's stored values, before and after plan_row(). */
#ifndef CHAPTERCTL_MATCHED_ROW_H
#define CHAPTERCTL_MATCHED_ROW_H

#include "client/import/match/match.h"
#include "client/import/match/repeats.h"
#include "client/import/state.h"

/* Fill in import->plan.  If the verdict names a member, also fill in member.  If
 * `literal` is set, the cells are not compared with what the list said last time. */
enum status matched_row_plan(struct import *import, const struct repeat *repeat, bool literal,
                             const struct match_verdict *verdict,
                             struct import_member *member) MUST_CHECK;

#endif
