/* SPDX-License-Identifier: MPL-2.0 */
/* undo_from_facts.h - Undo a merge of linked members that the history lacks (R29.17).
 *
 * The published facts (merge_facts.h) take the place of the history's entries, and the usual
 * rules of undo.h then apply. */
#ifndef CHAPTERD_MEMBERS_UNDO_FROM_FACTS_H
#define CHAPTERD_MEMBERS_UNDO_FROM_FACTS_H

#include "proto/record.h"

struct node;

/* Undo the last merge into `keep`, if it has facts and came after the sequence number
 * `after_seq`.  Otherwise return NOT_FOUND.  The member's history entries up to number
 * `last_own_entry` have no values of the other person. */
enum status undo_from_facts(struct node *node, const uint8_t keep[ID_SIZE], uint64_t after_seq,
                            uint64_t last_own_entry) MUST_CHECK;

#endif
