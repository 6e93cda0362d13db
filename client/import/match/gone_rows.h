/* SPDX-License-Identifier: MPL-2.0 */
/* gone_rows.h - Recognize the rows of people who were merged, transferred or erased by the
 * retention rule.
 *
 * Only the daemon knows these people, so decide.c has it screen the rows that match no member.
 * A merged record's row becomes another row of the kept member.  The others are skipped. */
#ifndef CHAPTERCTL_GONE_ROWS_H
#define CHAPTERCTL_GONE_ROWS_H

#include "client/import/state.h"

/* Screen the rows after a join.  Set *out_used if that has used up the join's findings. */
enum exit_code gone_rows_find(struct import *import, bool *out_used) MUST_CHECK;

#endif
