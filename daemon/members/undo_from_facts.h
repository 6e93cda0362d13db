/* SPDX-License-Identifier: MPL-2.0 */
/* undo_from_facts.h - Undo a merge of linked members that the history lacks (R29.17).
 *
 * The published facts (merge_facts.h) take the place of the history's entries, and the usual
 * rules of undo.h then apply. */
#ifndef CHAPTERD_MEMBERS_UNDO_FROM_FACTS_H
#define CHAPTERD_MEMBERS_UNDO_FROM_FACTS_H

#include "daemon/members/merge_facts.h"

/* Undo the merge, or return NOT_FOUND if that is refused. */
enum status undo_from_facts(struct node *node, const struct merge_facts *facts) MUST_CHECK;

#endif
