/* SPDX-License-Identifier: MPL-2.0 */
/* authors.h - Record in whose name each change on this node was made.
 *
 * The control server adds a note when a request names its author, and `chapterctl log` shows
 * the names.  The notes never leave this node, and are kept as long as the history of edits. */
#ifndef CHAPTERD_MEMBERS_AUTHORS_H
#define CHAPTERD_MEMBERS_AUTHORS_H

#include "daemon/io/store.h"

struct node;

#define AUTHOR_SIZE 32 /* a name and its NUL */

/* Return true if the name stands for a job that lapses members. */
bool authors_name_lapses(struct slice name);
/* Return true if the name stands for a job of the daemon rather than a person. */
bool authors_name_automatic(struct slice name);
/* Return true if the daemon itself uses this name.  Some of these names have a special meaning
 * in the history. */
bool authors_name_reserved(struct slice name);
/* Return true if the name is not empty, too long or reserved, has no control characters, and
 * has no space at either end. */
bool authors_name_valid(struct slice name);
/* Record `name` as the author of all of this node's changes after the sequence number
 * `after`. */
enum status authors_note(struct node *node, uint64_t after, struct slice name) MUST_CHECK;
/* Find the author of a change in the current epoch.  Returns false if none was recorded. */
bool authors_find(const struct node *node, struct store_txn *txn, uint64_t seq,
                  struct slice *out_name);
/* Get the author of the note after `key`, and advance `key`.  Start with "".  Returns NOT_FOUND
 * after the last note. */
enum status authors_next(struct store_txn *txn, char key[META_NAME_SIZE],
                         struct slice *out_name) MUST_CHECK;
/* Delete up to `max` notes from before `before_s`.  Returns AGAIN if more may remain. */
enum status authors_prune(struct node *node, uint64_t before_s, uint64_t now_s,
                          size_t max) MUST_CHECK;

#endif
