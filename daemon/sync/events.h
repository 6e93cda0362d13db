/* SPDX-License-Identifier: MPL-2.0 */
/* events.h - events as they come: judged, parked, applied, passed on. */
#ifndef CHAPTERD_SYNC_EVENTS_H
#define CHAPTERD_SYNC_EVENTS_H

#include "proto/mp.h"

struct head;
struct link;
struct node;
struct wire_event;
struct wire_list;

void events_on_message(struct node *node, struct link *link, struct slice message);
/* Calls apply_list with the changes of a message, which have the tiers of list_tiers. */
enum status events_apply(struct node *node, uint32_t index, unsigned apply_tiers,
                         const struct head *head, struct slice envelope,
                         const struct wire_list *changes, unsigned list_tiers,
                         unsigned *out_applied, unsigned *out_paused) MUST_CHECK;
/* Publishes the federation tier of an event. */
void events_publish(struct node *node, const char *topic, const struct wire_event *event);
/* Applies parked events that follow on now. */
void events_unpark(struct node *node, uint32_t index);

#endif
