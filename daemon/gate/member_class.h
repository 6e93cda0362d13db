/* SPDX-License-Identifier: MPL-2.0 */
/* member_class.h - Check a member's class against the classes that HQ has declared.
 *
 * A class is always in tier hq.  Until HQ declares a class, member_class is a custom field,
 * with any text and usually in tier chapter.  Such a value stays private unless it is the name
 * of a declared class.  retier.h looks at all members again when the classes change. */
#ifndef CHAPTERD_GATE_MEMBER_CLASS_H
#define CHAPTERD_GATE_MEMBER_CLASS_H

#include "daemon/own/write.h"
#include "proto/members/classes.h"

/* Check whether HQ has declared any class, even if it has dropped it since. */
bool member_class_in_use(struct node *node);
/* Refuse a change to a class that is not declared, unless it brings back or carries over a
 * stored value.  The gate calls this after fields_merge(). */
enum status member_class_check(struct node *node, const struct write_op *op,
                               struct write_result *result) MUST_CHECK;
/* HQ: Note that the change takes a class or a kind away, that it gives an applicant a kind or
 * "no class" before the first chapter has answered, or that a merge or its undo brings
 * an earlier approval.  No chapter's value then replaces that (first_answer.h). */
void member_class_note_decision(struct node *node, const struct write_op *op);
/* Check a record for that note.  The word is "class" or "kind". */
bool member_class_is_decided(const struct slice values[TIERS_ALL], const char *word);
/* HQ: Write the record of type classes.  Return TOO_LARGE if the feed is full. */
enum status member_class_publish(struct node *node, const struct classes *classes) MUST_CHECK;

#endif
