/* SPDX-License-Identifier: MPL-2.0 */
/* wanted.h - the members that a short list may mean, as "like" of members.list. */
#ifndef CHAPTERCTL_WANTED_H
#define CHAPTERCTL_WANTED_H

#include "client/import/state.h"

/* Writes nothing if all of the chapter's member_count members are to be asked for.  Call this
 * between rows_decide and the next pass. */
enum exit_code wanted_write(struct import *import, uint64_t member_count,
                            struct mp_writer *like) MUST_CHECK;

#endif
