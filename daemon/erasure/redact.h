/* SPDX-License-Identifier: MPL-2.0 */
/* redact.h - Delete an erased person's fields from HQ's copy of tier hq (R13.22).
 *
 * Only the chapter itself can send tier hq, so HQ may learn of an erasure from other nodes long
 * before that tier catches up.  HQ then replaces the row with its hash.  The tier still matches
 * its head, so a chapter that has lost its disk can fetch the other members' fields back.
 * remind.c calls this module for each row of a tier that is behind. */
#ifndef CHAPTERD_ERASURE_REDACT_H
#define CHAPTERD_ERASURE_REDACT_H

#include "proto/record.h"

struct node;

/* Check whether this node holds tier hq of another chapter, and that tier is behind. */
bool redact_is_due(const struct node *node, uint32_t feed);
/* Redact the row if it is an erased member's or a removed office's, and schedule a compaction.
 * `after_start` says that a stop may have prevented the compaction of an earlier call. */
enum status redact_row(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                       bool after_start) MUST_CHECK;

#endif
