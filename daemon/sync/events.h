/* SPDX-License-Identifier: MPL-2.0 */
/* events.h - Validate, apply and forward the changes that peers broadcast.
 *
 * An event is a message with a chapter's latest changes and its signed summary of the result
 * (the head). messages.c passes each event in as it arrives. An event that arrives out of order
 * is parked until the changes before it have been applied. */
#ifndef CHAPTERD_SYNC_EVENTS_H
#define CHAPTERD_SYNC_EVENTS_H

#include "proto/base/mp.h"

struct head;
struct link;
struct node;
struct wire_event;
struct wire_list;

void events_on_message(struct node *node, struct link *link, struct slice message);
/* Call apply_list() with the changes of a message. list_tiers is the set of tiers that the
 * message carries. */
enum status events_apply(struct node *node, uint32_t index, unsigned apply_tiers,
                         const struct head *head, struct slice envelope,
                         const struct wire_list *changes, unsigned list_tiers,
                         unsigned *out_applied, unsigned *out_paused) MUST_CHECK;
/* Publish only the federation tier of an event that came from this peer and has advanced the
 * feed. */
void events_publish(struct node *node, uint32_t peer, uint32_t index,
                    const struct wire_event *event);
/* Call this when the feed may have advanced. Announce its head if no event has carried it, and
 * apply the parked events that now follow on from it. */
void events_unpark(struct node *node, uint32_t index);
/* Drop the parked events and the heartbeats that name heads which a restored or rolled-back
 * origin has lost.  Those heads would never arrive, and the feed would stay "behind". */
void events_drop_lost(struct node *node);

#endif
