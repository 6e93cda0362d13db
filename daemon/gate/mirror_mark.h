/* SPDX-License-Identifier: MPL-2.0 */
/* mirror_mark.h - Mark the members whom a mirrored list has had (proto/members/mirrored.h).
 *
 * A node that already has marks under the old name keeps that name, because its history and its
 * programs refer to it.  On every other node, "mirrored" is a custom field. */
#ifndef CHAPTERD_GATE_MIRROR_MARK_H
#define CHAPTERD_GATE_MIRROR_MARK_H

#include "daemon/own/write.h"

#define MIRROR_MARK_OLD_NAME 2 /* in META_MIRROR_MARK.  Any other value means the new name. */

enum status mirror_mark_load(struct node *node) MUST_CHECK;
const char *mirror_mark_field(const struct node *node);
/* Check whether the node's source is a mirror. */
bool mirror_mark_has_source(const struct node *node);
/* Check whether another mirrored list is expected, from that source or from a script. */
bool mirror_mark_is_in_force(struct node *node);
/* Check whether only the list had unsubscribed the member in the scratch area. */
bool mirror_mark_refuses_mail(struct node *node);
/* Update that member's mark.  Return false after a refusal. */
bool mirror_mark_apply(struct node *node, const struct write_op *op,
                       struct write_result *result);

#endif
