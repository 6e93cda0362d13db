/* SPDX-License-Identifier: MPL-2.0 */
/* void_feeds.h - Drop the copies of feeds that no later change would replace.
 *
 * These are the feed of a chapter that was revoked before headquarters (HQ) held any of it, and
 * the feeds that a thief of HQ's keys has forged. node_turn() calls this module before it plans
 * the fetches, which bring back the real feeds. */
#ifndef CHAPTERD_RECOVERY_VOID_FEEDS_H
#define CHAPTERD_RECOVERY_VOID_FEEDS_H

struct node;

void void_feeds_turn(struct node *node);

#endif
