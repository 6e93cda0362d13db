/* SPDX-License-Identifier: MPL-2.0 */
/* making.h - Notice this node's changes, and keep its own held file up to date.
 *
 * A file takes three steps.  making_turn() decides on it and stores its serial number.  After
 * that commit, making_begin() starts a job.  A later making_turn() puts the file on the shelf,
 * from where sending.h offers it. */
#ifndef CHAPTERD_HELD_MAKING_H
#define CHAPTERD_HELD_MAKING_H

struct node;

void making_turn(struct node *node);
/* Call this between two turns. */
void making_begin(struct node *node);

#endif
