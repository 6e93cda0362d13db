/* SPDX-License-Identifier: MPL-2.0 */
/* feeds.h - the table of feeds, one for each origin, and that of peers. */
#ifndef CHAPTERD_TURN_FEEDS_H
#define CHAPTERD_TURN_FEEDS_H

#include "daemon/core/freshness.h"
#include "daemon/core/rate.h"
#include "daemon/io/store.h"
#include "daemon/turn/state.h"

/* A parked event, waiting for the gap before it to be filled. */
struct parked_event {
    struct parked_event *next;
    uint32_t peer;
    size_t size;
    uint8_t bytes[];
};

struct node_feed {
    struct replica_feed replica; /* replica.feed.origin is its code */
    struct store_feed stored;    /* as stored (or as this turn will store it) */
    struct signed_beat beat;     /* newest, for hello */
    struct parked_event *parked;
    size_t parked_count;
    size_t parked_bytes;
    bool building; /* a long delta is being merged: nothing else is applied */
    bool unparking;
    uint64_t staging_bytes;      /* of the answer that is being built */
    struct signed_head unproven; /* the last that nobody's key has signed, */
    uint32_t unproven_times;     /* and how often it came in a row */
    uint32_t looks_behind;       /* HQ: looks in a row that found it before its closed head */
    bool begun_before;           /* HQ: its epoch was begun in a life that HQ forgot, */
    uint32_t closed_for_that;    /* and how often it was closed for that, since the start */
    bool over_quota;             /* a head beyond the roster's limits was seen */
    bool met_other_history;      /* the last list met rows of another history */
    uint64_t fetched_bytes;      /* by want, since the start */
    uint64_t refused;            /* events and lists of it refused, since the start */
    uint32_t beat_peer;          /* who handed in the newest beat, NO_PEER: nobody */
    bool clock_agrees;           /* its newest change bore this node's time when it came */
    bool persons_due;            /* HQ: the persons of its rows are still to be stated */
    uint64_t persons_reached;    /* seq up to which that is done */
    struct rate beats;           /* new ones */
};

#define NO_PEER UINT32_MAX
#define CLOCKS_APART_S 300 /* less is nobody's trouble */

/* What is known of each origin, and of each peer. */
struct feeds {
    struct node_feed *list[ORIGINS_MAX];
    struct replica_feed *pointers[ORIGINS_MAX]; /* into the same, for the replica */
    struct replica_peer *peers[ORIGINS_MAX];
    struct replica replica;
    uint32_t own; /* index of the own feed */
    struct hq_beats hq_beats;
};

static inline struct node_feed *feeds_own(const struct node *node)
{
    return node->feeds->list[node->feeds->own];
}

/* Where this node stands in a tier of that feed. */
static inline const struct feed_mark *feeds_mark(const struct node *node, uint32_t index,
                                                 enum tier tier)
{
    return &node->feeds->list[index]->replica.feed.tier[tier];
}

static inline const struct feed_mark *feeds_own_mark(const struct node *node)
{
    return feeds_mark(node, node->feeds->own, TIER_FEDERATION);
}

/* Tells the replica what happened.  What it wants done comes with the next plan. */
void feeds_tell(struct node *node, const struct replica_input *input);
/* Whom to ask for what now: effects of kind EFFECT_WANT. */
void feeds_plan(struct node *node, struct replica_effects *out_wants);
/* Index of the origin's feed; NO_PEER if there is none. */
uint32_t feeds_find(const struct node *node, const char *origin);
/* Makes the feed if needed; NO_PEER when ORIGINS_MAX is reached. */
uint32_t feeds_make(struct node *node, const char *origin);
uint32_t feeds_find_peer(const struct node *node, const char *code);
uint32_t feeds_make_peer(struct node *node, const char *code);
void feeds_drop_parked(struct node_feed *feed);
/* Plans hint, beat and vector after the own or another feed advanced. */
void feeds_advanced(struct node *node, uint32_t index);
/* Indices of the feeds, ascending by code; returns how many. */
size_t feeds_order(const struct node *node, uint32_t out_order[ORIGINS_MAX]);
/* Head of the federation tier; false if the feed has none. */
bool feeds_head(const struct node_feed *feed, struct head *out_head);

#endif
