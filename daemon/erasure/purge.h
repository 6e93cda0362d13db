/* SPDX-License-Identifier: MPL-2.0 */
/* purge.h - Remove erased people from the store's free pages.
 *
 * Deleting a row leaves its bytes in LMDB's free pages.  After an erasure, this module compacts
 * the store and then confirms to the peers that the data is gone.  node_turn() calls it in
 * every iteration of the event loop.  On the wire, a confirmation is the message called
 * "cleared". */
#ifndef CHAPTERD_ERASURE_PURGE_H
#define CHAPTERD_ERASURE_PURGE_H

#include "proto/wire.h"

struct link;
struct node;
struct store_txn;

struct compaction {
    bool ready; /* nothing blocks the compaction, so it runs after this turn's commit */
    uint64_t compactions;
    enum status status; /* result of the last compaction */
    uint64_t bytes_before;
    int64_t last_ms;             /* duration of the last compaction */
    int64_t say_at_ms;           /* when a chapter next repeats its confirmations */
    uint64_t said;               /* how often it has sent them since they last changed */
    struct wire_awaited awaited; /* the database that HQ waits for; no name if none */
};

/* Schedule a compaction for the current turn. */
void purge_compact_now(struct node *node);
enum status purge_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Remove whatever blocks a compaction that is due.  Call this during the turn, before the
 * commit. */
void purge_prepare(struct node *node);
/* Compact the store if that is due.  No transaction may be open.  IO is fatal. */
enum status purge_turn(struct node *node) MUST_CHECK;
int64_t purge_next_ms(const struct node *node);
/* Send the peer the confirmations that concern it.  Call this after a link's first hello. */
void purge_greet(struct node *node, struct link *link);
void purge_on_message(struct node *node, struct link *link, struct slice message);
void purge_on_awaited(struct node *node, struct link *link, struct slice message);
/* Send the known confirmations to every peer that they concern. */
void purge_tell_all(struct node *node);

#endif
