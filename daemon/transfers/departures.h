/* SPDX-License-Identifier: MPL-2.0 */
/* departures.h - Repair a finished transfer whose result a revocation or a recovery has
 * changed.
 *
 * The member may be in no feed, in both, or without their fields (R24.15, R24.16).
 * erasure/follow_up.c calls this module for each of this chapter's departures. */
#ifndef CHAPTERD_TRANSFERS_DEPARTURES_H
#define CHAPTERD_TRANSFERS_DEPARTURES_H

#include "proto/record.h"

struct node;

/* Take the member back or remove them, if that is due.  The node must be ready to sign.
 * Returns NOT_FOUND if nothing is due, and AGAIN if the change must wait for a count date's
 * count. */
enum status departures_repair(struct node *node, const struct change *departure) MUST_CHECK;
/* Check whether the member who has left that feed is in no chapter, and no node can bring them
 * back (R24.18). */
bool departures_is_lost(struct node *node, uint32_t feed, const uint8_t member[ID_SIZE]);

#endif
