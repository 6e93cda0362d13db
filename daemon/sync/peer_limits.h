/* SPDX-License-Identifier: MPL-2.0 */
/* peer_limits.h - Rate-limit the work that each peer can make this node do.
 *
 * Each peer has a token bucket for each costly kind of message. The message handlers ask here
 * first and drop a message that is over the limit. A peer that keeps sending malformed messages
 * is disconnected for a minute. */
#ifndef CHAPTERD_SYNC_PEER_LIMITS_H
#define CHAPTERD_SYNC_PEER_LIMITS_H

#include "chapterd/limits.h"
#include "daemon/core/rate.h"

struct node;
struct node_feed;

/* The token buckets of one peer, shared by all its links. */
struct peer_usage {
    struct rate bytes;     /* bytes of chunks served to it */
    struct rate hellos;    /* hellos that it sent */
    struct rate proofs;    /* signed messages of the less common kinds */
    struct rate unproven;  /* events and heartbeats with a bad signature */
    struct rate entries;   /* HQ: roster entries written at its request */
    struct rate malformed; /* malformed messages */
    struct rate relays;    /* HQ: evidence forwarded to its origin */
};

struct peer_limits {
    struct peer_usage peers[ORIGINS_MAX]; /* indexed by peer */
};

/* Check whether another new heartbeat of that origin may be accepted. */
bool peer_limits_allow_beat(struct node *node, struct node_feed *feed);
/* Charge the origin for an accepted heartbeat. */
void peer_limits_note_beat(struct node *node, struct node_feed *feed);
bool peer_limits_allow_hello(struct node *node, uint32_t peer);
bool peer_limits_allow_proof(struct node *node, uint32_t peer);
/* Check whether another signature from this peer may be verified. */
bool peer_limits_allow_signature(struct node *node, uint32_t peer);
/* Charge the peer for a bad signature. */
void peer_limits_note_bad_signature(struct node *node, uint32_t peer);
/* HQ: Check whether this peer may cause another roster change, and charge it if so. */
bool peer_limits_allow_entry(struct node *node, uint32_t peer);
/* HQ: Check whether this peer may have more evidence forwarded to the origin, which alone can
 * validate it. Charge the peer if so. */
bool peer_limits_allow_relay(struct node *node, uint32_t peer);
/* Charge the peer for a malformed message. After too many, disconnect it for a while. */
void peer_limits_note_malformed(struct node *node, uint32_t peer, const uint8_t key[KEY_SIZE]);
/* Log that the transport disconnected a peer for too many subscriptions, and drop its links. */
void peer_limits_note_flood(struct node *node, const uint8_t key[KEY_SIZE]);

#endif
