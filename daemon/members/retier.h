/* SPDX-License-Identifier: MPL-2.0 */
/* retier.h - Rewrite all members after the chapter has changed who may see a field.
 *
 * `chapterctl tiers set`, or a recovery, changes the visibility level (tier) of a field.  This
 * module then moves the field in every existing member, as a background job that node_turn()
 * starts with retier_plan().  A change of HQ's classes starts the same job. */
#ifndef CHAPTERD_MEMBERS_RETIER_H
#define CHAPTERD_MEMBERS_RETIER_H

#include "chapterd/status.h"

struct node;

void retier_plan(struct node *node);
/* Start rewriting all records from the beginning. */
enum status retier_begin(struct node *node) MUST_CHECK;

#endif
