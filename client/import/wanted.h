/* SPDX-License-Identifier: MPL-2.0 */
/* wanted.h - Build a filter that selects only the members that a short list could match.
 *
 * The filter is the "like" argument of members.list.  import.c uses it so that importing a few
 * rows into a large chapter does not download every member. */
#ifndef CHAPTERCTL_WANTED_H
#define CHAPTERCTL_WANTED_H

#include "client/import/state.h"

/* Write the filter to like.  Write nothing if all member_count members should be listed
 * instead.  Call this after rows_decide() and before the next pass. */
enum exit_code wanted_write(struct import *import, uint64_t member_count,
                            struct mp_writer *like) MUST_CHECK;

#endif
