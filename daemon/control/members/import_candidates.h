/* SPDX-License-Identifier: MPL-2.0 */
/* import_candidates.h - "like" of members.list: the members that a short list may mean.
 * It errs only towards too many; the client decides who is who. */
#ifndef CHAPTERD_CONTROL_MEMBERS_IMPORT_CANDIDATES_H
#define CHAPTERD_CONTROL_MEMBERS_IMPORT_CANDIDATES_H

#include "daemon/control/members/record.h"

struct import_candidates;

/* For one page.  INVALID if argument is not what chapterd/control.h says; NO_MEMORY. */
enum status import_candidates_new(struct slice argument,
                                  struct import_candidates **out_candidates) MUST_CHECK;
void import_candidates_free(struct import_candidates **candidates);
/* Has the member a key, or a field of the chapter's own naming that none before had? */
bool import_candidates_match(struct import_candidates *candidates,
                             const struct record_view *view);
/* Active members that were not taken. */
uint64_t import_candidates_others_active(const struct import_candidates *candidates);

#endif
