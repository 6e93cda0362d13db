/* SPDX-License-Identifier: MPL-2.0 */
/* refresh.h - Derive a linked member again when a fact outside the row has changed (R29.9).
 *
 * Those facts are the status of HQ's record, its merges, the chapter's year and the date.  This
 * module also gives layers to the rows of older versions (R29.13).  endings.c calls it. */
#ifndef CHAPTERD_DAEMON_REFRESH_H
#define CHAPTERD_DAEMON_REFRESH_H

#include "daemon/applications/hq_links.h"

#define REFRESH_CHANGES_SIZE 512

/* Check whether the member is an ordinary one whom refresh_member() would leave alone. */
bool refresh_is_current(struct node *node, const struct linked_member *member);

/* Check whether a former member would return because of a change at HQ whose private part is
 * still on its way.  That part may drop this chapter, or leave the fee to it. */
bool refresh_is_premature(struct node *node, const struct linked_member *member);

/* With `releases`, the operator has confirmed the changes to a held member.  Return REFUSED if
 * members may not change now. */
enum status refresh_member(struct node *node, const struct linked_member *member,
                           bool releases) MUST_CHECK;
/* Describe the changes to a member that wait for the operator.  Return false if there are
 * none. */
bool refresh_waiting(struct node *node, const uint8_t id[ID_SIZE],
                     char out_changes[REFRESH_CHANGES_SIZE]);

#endif
