/* SPDX-License-Identifier: MPL-2.0 */
/* hello.h - Tell peers which changes this node has, and learn which changes they have.
 *
 * A hello message carries a version vector, which is the node's newest position in each
 * chapter's changes. Nodes exchange brief hellos when they connect. After that they send
 * summaries (summary.h), and exchange full hellos if the hashes in those differ (anti-entropy).
 * node.c and messages.c pass in connection changes and messages, and hello_turn() runs the
 * timers, including the one for heartbeats. */
#ifndef CHAPTERD_SYNC_HELLO_H
#define CHAPTERD_SYNC_HELLO_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

struct link;
struct node;
struct transport_message;

void hello_on_link_up(struct node *node, const struct transport_message *message);
void hello_on_link_down(struct node *node, const struct transport_message *message);
void hello_on_trouble(struct node *node, const struct transport_message *message);
void hello_turn(struct node *node);
int64_t hello_next_ms(const struct node *node);
/* Send a full hello that asks for the peer's hello in reply. */
void hello_send(struct node *node, struct link *link);
/* Process a hello. Return false if it is dropped or refused. *out_first says whether it is the
 * first on that link. */
bool hello_take(struct node *node, struct link *link, struct slice message, bool *out_first);
/* Return the software version that a chapter last stated, or 0 if it is unknown. Only HQ
 * remembers versions across a restart. */
uint32_t hello_version_of(struct node *node, const char *code);
/* At HQ, store the versions that have changed. Then commit. This follows the last turn, so that
 * a hello costs no commit and is answered even if the disk is full. */
enum status hello_store_versions(struct node *node) MUST_CHECK;

#endif
