/* SPDX-License-Identifier: MPL-2.0 */
/* gone_rows.h - Recognize the rows of people who were merged, transferred or erased by the
 * retention rule.
 *
 * Only the daemon knows these people, so matches.c has it screen the rows that match no member.
 * A merged record's row becomes another row of the kept member.  The others are skipped. */
#ifndef CHAPTERCTL_GONE_ROWS_H
#define CHAPTERCTL_GONE_ROWS_H

#include "client/import/state.h"

/* Screen the rows after a join.  Set *out_redirected if they must be joined again. */
enum exit_code gone_rows_find(struct import *import, bool *out_redirected) MUST_CHECK;
/* Check whether only its e-mail address sets a row apart from someone who has gone, also by an
 * erasure on request. */
bool gone_rows_has_namesake(const struct import *import, uint64_t line);

#endif
