/* SPDX-License-Identifier: MPL-2.0 */
/* messages.h - Route each message from another node to the module that handles it.
 *
 * The event loop in node.c calls this module for every message that arrives directly from a
 * peer or through a subscription to a peer's broadcasts.  The module checks that the sender is
 * an enrolled node and that the message type is allowed on that path. */
#ifndef CHAPTERD_MESSAGES_H
#define CHAPTERD_MESSAGES_H

struct node;
struct transport_message;

void messages_on_peer(struct node *node, const struct transport_message *message);
void messages_on_published(struct node *node, const struct transport_message *message);

#endif
