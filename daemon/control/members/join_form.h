/* SPDX-License-Identifier: MPL-2.0 */
/* join_form.h - Add an applicant for a stranger, who must learn nothing about the members.
 *
 * save.c calls this module for "members.save" with the scope apply.  Everything that can refuse
 * a form is checked before any member is looked up, so the reply never depends on who is
 * known. */
#ifndef CHAPTERD_CONTROL_MEMBERS_JOIN_FORM_H
#define CHAPTERD_CONTROL_MEMBERS_JOIN_FORM_H

#include "daemon/control/request.h"

#define JOIN_FORM_WAITING_MAX 1000 /* pending members, except those from HQ */

enum status join_form_save(struct request *request, struct mp_writer *writer) MUST_CHECK;
/* Check whether the node has a token for a form, and refuses its applicants as too many. */
bool join_form_is_closed(struct node *node);

#endif
