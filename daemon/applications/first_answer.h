/* SPDX-License-Identifier: MPL-2.0 */
/* first_answer.h - Let HQ's record take the class and the kind from a chapter, once (R29.16).
 *
 * A form at HQ seldom asks for either, but HQ's record decides both for a linked member.  So
 * the first answer of the first named chapter fills in what the record does not say.  answers.c
 * calls this module before it writes the answers down. */
#ifndef CHAPTERD_APPLICATIONS_FIRST_ANSWER_H
#define CHAPTERD_APPLICATIONS_FIRST_ANSWER_H

#include "daemon/applications/hq_links.h"

/* The name of the bulk changes under which HQ lists and undoes these edits. */
#define FIRST_ANSWER_BULK "adopt"

/* Check whether the first named chapter's answer must wait, because tier hq of its member, with
 * the class, is still on its way. */
bool first_answer_waits(struct node *node, const struct change *record, uint32_t feed,
                        const struct linked_member *member);
/* Edit the record if there is something to take.  This invalidates what was read from the
 * store.  Return REFUSED if members may not change now. */
enum status first_answer_adopt(struct node *node, const uint8_t hq_id[ID_SIZE]) MUST_CHECK;

#endif
