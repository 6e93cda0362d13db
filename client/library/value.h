/* SPDX-License-Identifier: MPL-2.0 */
/* value.h - Decode a MessagePack answer into a tree of values.
 *
 * The client library builds one tree per answer.  Programs read it with chapterd_get() and the
 * other accessors in include/chapterd/client.h. */
#ifndef CHAPTERD_LIBRARY_VALUE_H
#define CHAPTERD_LIBRARY_VALUE_H

#include "chapterd/client.h"
#include "proto/base/mp.h"

struct value_tree {
    struct chapterd_value *values; /* in depth-first order */
    char *texts;
};

/* Replace the tree's contents.  bytes must be one value that mp_valid() accepts, or be
 * assembled from such values.  They must outlive the tree, because binary values point into
 * them.  May return NO_MEMORY. */
enum status value_tree_read(struct value_tree *tree, struct slice bytes) MUST_CHECK;
/* Return the outermost value. */
const struct chapterd_value *value_tree_root(const struct value_tree *tree);
void value_tree_clear(struct value_tree *tree);

#endif
