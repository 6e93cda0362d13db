/* SPDX-License-Identifier: MPL-2.0 */
/* peer_limits.h - how much of this node a peer may take. */
#ifndef CHAPTERD_SYNC_PEER_LIMITS_H
#define CHAPTERD_SYNC_PEER_LIMITS_H

#include "chapterd/limits.h"
#include "daemon/core/rate.h"

struct node;
struct node_feed;

/* What a peer takes of this node, by whatever links. */
struct peer_usage {
    struct rate bytes;     /* of chunks */
    struct rate hellos;    /* that it sent */
    struct rate proofs;    /* messages that are signed, of the rarer kinds */
    struct rate unproven;  /* events and beats whose signature was wrong */
    struct rate entries;   /* HQ: entries of the roster that were put because the peer asked */
    struct rate malformed; /* messages */
    struct rate relays;    /* HQ: evidence, passed on to its origin */
};

struct peer_limits {
    struct peer_usage peers[ORIGINS_MAX]; /* by their index */
};

/* May another new beat of that origin be taken? */
bool peer_limits_allow_beat(struct node *node, struct node_feed *feed);
/* One was taken. */
void peer_limits_note_beat(struct node *node, struct node_feed *feed);
bool peer_limits_allow_hello(struct node *node, uint32_t peer);
bool peer_limits_allow_proof(struct node *node, uint32_t peer);
/* May another signature be checked that came from this peer? */
bool peer_limits_allow_signature(struct node *node, uint32_t peer);
/* One was wrong. */
void peer_limits_note_bad_signature(struct node *node, uint32_t peer);
/* HQ: may the roster be changed once more because this peer asks for it? */
bool peer_limits_allow_entry(struct node *node, uint32_t peer);
/* HQ: may evidence that only its origin can judge be passed on for this peer? */
bool peer_limits_allow_relay(struct node *node, uint32_t peer);
/* A peer sent a malformed message.  After too many the peer is cut off for a while. */
void peer_limits_note_malformed(struct node *node, uint32_t peer, const uint8_t key[KEY_SIZE]);
/* The transport has cut it off. */
void peer_limits_note_flood(struct node *node, const uint8_t key[KEY_SIZE]);

#endif
