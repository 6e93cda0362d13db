/* SPDX-License-Identifier: MPL-2.0 */
/* review_ask.h - Take the answers of a review at a terminal, for a group or cell by cell. */
#ifndef CHAPTERCTL_REVIEW_ASK_H
#define CHAPTERCTL_REVIEW_ASK_H

#include "client/session/session.h"

/* Show each group from review_groups_load(), and ask about it.  Each answer applies at once. */
enum exit_code review_ask(struct session *session, const json_t *groups);

#endif
