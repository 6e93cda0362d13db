/* SPDX-License-Identifier: MPL-2.0 */
/* holding.h - Fetch and keep the files that other nodes offer.
 *
 * HQ holds each chapter's file.  A chapter holds only what HQ offers. */
#ifndef CHAPTERD_HELD_HOLDING_H
#define CHAPTERD_HELD_HOLDING_H

#include "daemon/held/state.h"

#define HOLDING_EARLIER_S (14ull * 86400) /* how long an earlier file is kept */

void holding_on_offer(struct node *node, struct link *link, struct slice message);
void holding_on_piece(struct node *node, struct link *link, struct slice message);
/* Tell the sender of the owner's files what this node has now. */
void holding_report(struct node *node, struct held_owner *owner);
/* Give up the newest file, or set it aside if it may have something that its owner lacks. */
void holding_release(struct node *node, struct held_owner *owner, bool may_be_better);
/* Delete the files of revoked chapters.  The roster must be a committed one. */
void holding_follow_roster(struct node *node);
/* Delete expired files, and report stalled transfers. */
void holding_turn(struct node *node);

#endif
