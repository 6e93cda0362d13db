/* SPDX-License-Identifier: MPL-2.0 */
/* beat_poll.h - Request the other chapters' heartbeats while HQ's confirmations are missing.
 *
 * A chapter that has lost headquarters (HQ) asks its neighbors in turn for the heartbeats that
 * are due (R15.14). Each heartbeat thus arrives once, and several share a packet. A chapter
 * that hears HQ asks HQ on behalf of those that dial it. messages.c passes in the requests and
 * answers, and node_turn() calls beat_poll_turn() after quiet_turn(). */
#ifndef CHAPTERD_SYNC_BEAT_POLL_H
#define CHAPTERD_SYNC_BEAT_POLL_H

#include "daemon/turn/links.h"

void beat_poll_on_request(struct node *node, struct link *link, struct slice message);
void beat_poll_on_answer(struct node *node, struct link *link, struct slice message);
void beat_poll_turn(struct node *node);
int64_t beat_poll_next_ms(const struct node *node);

#endif
