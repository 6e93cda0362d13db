/* SPDX-License-Identifier: MPL-2.0 */
/* vector.h - List the heads that this node holds, and take in the entries of a peer's list.
 *
 * The list is the node's version vector. hello.c and summary.c send its entries and its hash,
 * and pass in the entries that arrive. */
#ifndef CHAPTERD_SYNC_VECTOR_H
#define CHAPTERD_SYNC_VECTOR_H

#include "proto/wire.h"

struct link;
struct node;

struct vector {
    bool has_matched; /* it has equaled a peer's at some time since startup */
    uint64_t matched_epoch, matched_seq; /* the position of HQ's feed when it last did */
    size_t count;
    struct wire_hello_entry entries[ORIGINS_MAX]; /* sorted by origin, without heartbeats */
    uint32_t feeds[ORIGINS_MAX];                  /* the feed of each entry */
    int64_t entry_changed_ms[ORIGINS_MAX];        /* 0: not since startup */
    int64_t changed_ms;                           /* when the list was last rebuilt */
    uint8_t hash[HASH_SIZE];
};

/* Return this node's version vector. It is valid until a feed advances. */
const struct vector *vector_of(struct node *node);
/* Check whether the hash that the peer sent last is this node's. If so, record that the peer
 * holds the same heads. */
bool vector_match(struct node *node, const struct link *link);
/* Process an entry from the peer (R10.1 to R10.4). With `first`, fetch without waiting for
 * events that may be in flight. */
void vector_take_entry(struct node *node, const struct link *link,
                       const struct wire_hello_entry *entry, bool first);
/* If the entry is about the peer's own feed and is outdated, send the peer the proof. */
void vector_show_own_head(struct node *node, const struct link *link, uint32_t index,
                          const struct wire_hello_entry *entry);

#endif
