/* SPDX-License-Identifier: MPL-2.0 */
/* cut_off.h - Describe the erasures that a suspended or revoked chapter cannot pass on.
 *
 * Such a chapter erases a member from its own files only (R4.5).  The reply to "members.erase"
 * and the alarms of "status" use this module to say so, and to say what HQ must do. */
#ifndef CHAPTERD_ERASURE_CUT_OFF_H
#define CHAPTERD_ERASURE_CUT_OFF_H

#include "daemon/erasure/remains.h"

#define CUT_OFF_NAMED_MAX 20

struct cut_off_erasures {
    size_t count;
    /* the ids of the first CUT_OFF_NAMED_MAX, each after a space */
    char ids[CUT_OFF_NAMED_MAX * UUID_TEXT_SIZE + 1];
};

/* Call this after erasing a member.  A suspended chapter counts a count date only afterward,
 * and its tally must then say that it includes a later change. */
enum status cut_off_note_erasure(struct node *node) MUST_CHECK;
/* Return why the erasure cannot go on, or NULL if the chapter is not cut off. */
const char *cut_off_waits_for(const struct node *node, const struct erase_report *report);
/* Visit the copies at HQ and the other nodes, if the chapter is cut off from them. */
void cut_off_remain(const struct node *node, const uint8_t id[ID_SIZE],
                    const struct erase_report *report, remains_visit *visit, void *context);
/* Find the erased members whose tombstones this node's horizon has not passed. */
enum status cut_off_find(struct node *node, struct cut_off_erasures *out_erasures) MUST_CHECK;

#endif
