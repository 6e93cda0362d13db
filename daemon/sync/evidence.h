/* SPDX-License-Identifier: MPL-2.0 */
/* evidence.h - Detect that a chapter signed two conflicting histories, and share the proof.
 *
 * A head is a chapter's signed summary of its data. Two conflicting heads prove that its
 * history has split (a fork), for example because two daemons ran with the same keys. A single
 * head can also prove to a node that it has lost changes that it signed. messages.c passes in
 * `evidence` messages, and the rest of sync/ calls this module when it finds a conflict. */
#ifndef CHAPTERD_SYNC_EVIDENCE_H
#define CHAPTERD_SYNC_EVIDENCE_H

#include "proto/base/mp.h"

struct feed_mark;
struct link;
struct node;

void evidence_on_message(struct node *node, struct link *link, struct slice message);
/* Send a peer the stored head for `mark`, because the peer claimed a position that disagrees
 * with it. */
void evidence_show_head(struct node *node, const struct link *link, uint32_t index,
                        const struct feed_mark *mark);
/* Send a peer the proof of each fork, so that a peer that was offline learns of it with the
 * hello (R10.5). */
void evidence_show(struct node *node, const struct link *link);
/* Send HQ, or their origin, the heads from which this node cannot continue (R14.8). */
void evidence_show_lone_heads(struct node *node, const struct link *link);
/* Store the head that a diverged feed does not lead to, and show it (R14.8). */
void evidence_on_divergence(struct node *node, uint32_t index, struct slice envelope);
/* HQ: Check a head that no key verifies. HQ may have opened the head's epoch, lost that in a
 * restore, and opened the same epoch number for another instance. If so, HQ will open a later
 * epoch (R21.13). */
void evidence_note_begun_before(struct node *node, struct slice envelope);
/* Handle a head that conflicts with the accepted head `other`. Store both, send them to all
 * peers and freeze the feed (R14.2). */
void evidence_on_fork(struct node *node, uint32_t index, struct slice envelope,
                      const struct feed_mark *other);

#endif
