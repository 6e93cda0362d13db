/* SPDX-License-Identifier: MPL-2.0 */
/* hand_over.h - Move edits from the member who got them to the one they were meant for.
 *
 * hq_merges.c uses this for an applicant who was shown under another person's name (R29.14). */
#ifndef CHAPTERD_APPLICATIONS_HAND_OVER_H
#define CHAPTERD_APPLICATIONS_HAND_OVER_H

#include "proto/record.h"

struct node;

/* Put the chapter's layer of `from` back to the version `before`, and make the edits since then
 * to `to` instead.  With `is_answered`, `to` also gets the status.  Return NOT_FOUND, and
 * change nothing, if the gate would refuse either. */
enum status hand_over_edits(struct node *node, const uint8_t from[ID_SIZE],
                            const struct slice before[TIERS_ALL], const uint8_t to[ID_SIZE],
                            bool is_answered) MUST_CHECK;

#endif
