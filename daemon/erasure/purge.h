/* SPDX-License-Identifier: MPL-2.0 */
/* purge.h - the store is copied without its free pages, and this node says so. */
#ifndef CHAPTERD_ERASURE_PURGE_H
#define CHAPTERD_ERASURE_PURGE_H

#include "proto/wire.h"

struct link;
struct node;
struct store_txn;

struct compaction {
    bool ready; /* nothing else must be done first: it is done after this turn's commit */
    uint64_t compactions;
    enum status status; /* of the last one */
    uint64_t bytes_before;
    int64_t last_ms;             /* how long it took */
    int64_t say_at_ms;           /* a chapter says again what its files do not hold */
    struct wire_awaited awaited; /* the database that HQ waits for; name "": none */
};

/* Plans a compaction for this turn. */
void purge_compact_now(struct node *node);
enum status purge_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Within the turn: clears what stands in the way of a compaction that is due. */
void purge_prepare(struct node *node);
/* Compacts if that is due; no transaction may be open.  IO is fatal. */
enum status purge_turn(struct node *node) MUST_CHECK;
int64_t purge_next_ms(const struct node *node);
/* After a link's first hello: says what is known of cleared files. */
void purge_greet(struct node *node, struct link *link);
void purge_on_message(struct node *node, struct link *link, struct slice message);
void purge_on_awaited(struct node *node, struct link *link, struct slice message);
/* Says what is known of cleared files to all whom it concerns. */
void purge_tell_all(struct node *node);

#endif
