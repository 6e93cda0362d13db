/* SPDX-License-Identifier: MPL-2.0 */
/* tags.h - Read and edit a member's tags.
 *
 * The tags are a list in the chapter's own text field "tags", separated by commas or
 * semicolons.  Spaces around a tag and its case do not matter.  The name of the field matches
 * in any case too, because an imported column is often called "Tags".  A member who has several
 * such fields has the tags of all of them.  All texts must be valid UTF-8. */
#ifndef CHAPTERD_MEMBERS_TAGS_H
#define CHAPTERD_MEMBERS_TAGS_H

#include "proto/base/mp.h"

#define TAGS_FIELD "tags" /* the name for a member who has no such field yet */

bool tags_is_field(struct slice name);
/* Take the next tag from the start of `list`, trimmed.  Returns false if none is left. */
bool tags_next(struct slice *list, struct slice *out_tag);
/* Check that a text is one tag: not blank, and without separators or control characters. */
bool tags_valid(struct slice tag);
/* Order two trimmed tags without regard to case.  Returns 0 if they are the same tag. */
int tags_compare(struct slice a, struct slice b);
/* Hash a tag, so that equal tags are found quickly.  The hash is valid only in this process.
 * Returns false if memory runs out. */
bool tags_hash(struct slice tag, uint64_t *out_hash) MUST_CHECK;
bool tags_has(struct slice list, struct slice tag);
/* Write the list with a valid tag appended.  A list that has the tag is copied unchanged.
 * Returns false if the result exceeds `capacity`.  `out` must not overlap the list. */
bool tags_add(struct slice list, struct slice tag, char *out, size_t capacity,
              struct slice *out_list) MUST_CHECK;
/* Return the list without a tag, written to `out`, which must hold list.size bytes.  The other
 * tags keep their spelling and separators.  A list that lacks the tag is copied unchanged. */
struct slice tags_remove(struct slice list, struct slice tag, char *out);

#endif
