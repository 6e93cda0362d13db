/* SPDX-License-Identifier: MPL-2.0 */
/* like.h - "like" of members.list: the members that a short list may mean.
 * It errs only towards too many; the client decides who is who. */
#ifndef CHAPTERD_CONTROL_MEMBERS_LIKE_H
#define CHAPTERD_CONTROL_MEMBERS_LIKE_H

#include "daemon/control/members/record.h"

struct like;

/* For one page.  INVALID if argument is not what chapterd/control.h says; NO_MEMORY. */
enum status like_new(struct slice argument, struct like **out_like) MUST_CHECK;
void like_free(struct like **like);
/* Has the member a key, or a field of the chapter's own naming that none before had? */
bool like_takes(struct like *like, const struct record_view *view);
/* Active members that were not taken. */
uint64_t like_others_active(const struct like *like);

#endif
