/* SPDX-License-Identifier: MPL-2.0 */
/* lone_names.h - Ask once about the rows that have only a name, while the others have more.
 *
 * "Le Havre" may be a member, or the heading of those who live there.  Such a row adds nobody
 * before the answer.  The answer holds while the list has the same such rows.  A row that
 * matches a member needs none.  decide.c calls this module. */
#ifndef CHAPTERCTL_LONE_NAMES_H
#define CHAPTERCTL_LONE_NAMES_H

#include "client/import/state.h"

/* A zeroed struct is empty. */
struct lone_names {
    uint64_t held;
    const char *samples[QUESTION_SAMPLES_MAX];
};

/* Hold the planned row if it is one of them. */
void lone_names_check(struct lone_names *names, struct import *import, uint64_t line);
/* Ask after the last row, if any was held. */
void lone_names_ask(const struct lone_names *names, struct import *import);

#endif
