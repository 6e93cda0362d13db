/* SPDX-License-Identifier: MPL-2.0 */
/* serve.h - Answer peers' fetch requests with a chapter's records, in chunks.
 *
 * messages.c passes in each fetch request (`want` on the wire), which starts a walk over the
 * rows. node_turn() calls serve_turn() to send the next chunks, as far as each peer's
 * credit, rate limit and link allow. control/node/feeds.c gets the same chunks from
 * serve_page() to export them to a file. */
#ifndef CHAPTERD_SYNC_SERVE_H
#define CHAPTERD_SYNC_SERVE_H

#include "chapterd/limits.h"
#include "daemon/core/outflow.h"
#include "daemon/io/transport.h"
#include "proto/base/mp.h"
#include "proto/record.h"

struct link;
struct node;
struct walk;

/* The position of an export that reads a whole feed page by page. Zero it before the first
 * page. `number` is the generation. */
struct serve_place {
    uint64_t number, epoch, base, reached, index;
};

/* The answers to one peer. */
struct peer_walks {
    struct walk *list[WALKS_PER_PEER_MAX]; /* the one whose turn is next comes first */
    size_t count;
    transport_link link; /* of its newest request; the link that `outflow` describes */
    int64_t link_since_ms;
    bool counted; /* the transport counts that link's bytes */
    bool stepped; /* that link has carried a step (R12.20) */
    int64_t sampled_ms;
    struct outflow outflow;
};

struct walks {
    uint64_t deferred_below_seq; /* see serve_defer_own() */
    int64_t deferred_until_ms;
    uint64_t hq_behind_seq; /* see serve_hq_falls_behind() */
    int64_t hq_follows_until_ms;
    struct peer_walks peers[ORIGINS_MAX]; /* indexed by peer */
    size_t count;                         /* over all peers */
    uint32_t next_peer;                   /* is served first in the next turn */
    int64_t serve_at_ms; /* when to look at waiting peers again; 0: there are none */
};

/* How far an answer has got. */
struct serve_state {
    uint64_t since, base, reached;
    int64_t begun_ms;
};

void serve_on_want(struct node *node, struct link *link, struct slice message);
void serve_on_credit(struct node *node, struct link *link, struct slice message);
/* Until that time, answer "busy" to chapters that ask for this node's feed from a position
 * below that sequence number. HQ is still served. */
void serve_defer_own(struct node *node, uint64_t below_seq, int64_t until_ms);
/* Check whether HQ keeps fetching this node's changes, but falls behind at `seq`. */
bool serve_hq_falls_behind(const struct node *node, uint64_t seq);
/* Write the next chunk of the whole feed, in the format of an answer to a fetch request (R12.5,
 * R12.6). Return NOT_FOUND if this node cannot serve the feed. Return AGAIN if the feed has
 * changed so much that the caller must start over. */
enum status serve_page(struct node *node, uint32_t index, enum tier tier,
                       struct serve_place *place, struct mp_writer *writer,
                       bool *out_more) MUST_CHECK;
/* Describe the answer to that peer about that feed. Return false if there is none. */
bool serve_describe(const struct node *node, uint32_t peer, uint32_t feed,
                    struct serve_state *out_state);
bool serve_turn(struct node *node); /* returns true if more chunks are ready */
int64_t serve_next_ms(const struct node *node);

/* Check whether both ends have taken the link to this peer for a fast one (R12.20). */
bool serve_is_fast(const struct node *node, uint32_t peer);
void serve_drop_all(struct node *node);

#endif
