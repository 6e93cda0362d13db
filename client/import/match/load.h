/* SPDX-License-Identifier: MPL-2.0 */
/* load.h - Load the chapter's members, so that the rows can be matched with them. */
#ifndef CHAPTERCTL_LOAD_H
#define CHAPTERCTL_LOAD_H

#include "client/import/state.h"

/* Load all members, or only those that a row could match.  Then finish the columns, whose names
 * follow the spelling of the members' fields. */
enum exit_code load_members(struct import *import, bool all) MUST_CHECK;
/* Fetch this node's code, the classes, and at HQ the chapters. */
enum exit_code load_federation(struct import *import) MUST_CHECK;
/* Load all members, if only some were loaded. */
enum exit_code load_remaining(struct import *import) MUST_CHECK;

#endif
