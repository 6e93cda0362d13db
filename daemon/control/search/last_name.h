/* SPDX-License-Identifier: MPL-2.0 */
/* last_name.h - Find the part of a name by which a list sorted by last name files it.
 *
 * A member's name is one text, so this is a rule of thumb.  search_entry.c applies it when it
 * indexes a person.  proto/CONTROL.md states the rule, under "members.find". */
#ifndef CHAPTERD_CONTROL_SEARCH_LAST_NAME_H
#define CHAPTERD_CONTROL_SEARCH_LAST_NAME_H

#include "proto/base/mp.h"

/* Return a part of `name`, which must be valid UTF-8. */
struct slice last_name_of(struct slice name);

#endif
