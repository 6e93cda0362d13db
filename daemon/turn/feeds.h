/* SPDX-License-Identifier: MPL-2.0 */
/* feeds.h - Track in memory the state of each chapter's data and of each peer.
 *
 * A feed is the sequence of signed changes that one chapter, its origin, has made. The node has
 * one entry for each origin and one for each peer, and the rest of the daemon refers to them by
 * index. This module also connects the tables to the fetch planner in core/replica.h. */
#ifndef CHAPTERD_TURN_FEEDS_H
#define CHAPTERD_TURN_FEEDS_H

#include "daemon/core/freshness.h"
#include "daemon/core/quota.h"
#include "daemon/core/rate.h"
#include "daemon/io/store.h"
#include "daemon/turn/state.h"

/* An event that arrived out of order. It is parked until the changes before it arrive. */
struct parked_event {
    struct parked_event *next;
    uint32_t peer;
    unsigned hint_tiers; /* the tiers that a hint was parked for; 0 for other events */
    uint64_t epoch, seq; /* of its head */
    size_t size;
    uint8_t bytes[];
};

struct node_feed {
    struct replica_feed replica; /* replica.feed.origin is the chapter's code */
    struct store_feed stored;    /* as stored, or as this turn will store it */
    struct signed_beat beat;     /* the newest heartbeat, sent in hellos */
    struct parked_event *parked;
    size_t parked_count;
    size_t parked_bytes;
    int64_t file_until_ms; /* the next chunk of a file is expected until then */
    bool building;         /* a long delta is being merged, and nothing else may be applied */
    /* The progress of that merge: sync/feed_copy.h or sync/staged_list.h.  Each may be NULL. */
    struct feed_copy *copy;
    struct staged_progress *progress;
    bool unparking;
    uint64_t staging_bytes;      /* bytes received of the answer that is being staged */
    struct signed_head unproven; /* the last head that no known key had signed */
    uint32_t unproven_times;     /* how many times in a row that head arrived */
    /* HQ: consecutive checks that found the feed behind its closed head */
    uint32_t looks_behind;
    bool begun_before;        /* HQ: the epoch has heads of a forgotten instance or key */
    uint32_t closed_for_that; /* HQ: epochs closed for that reason since startup */
    struct quota quota;
    bool met_other_history; /* the last list of changes collided with rows of another history */
    uint64_t fetched_bytes; /* received through fetch requests since startup */
    uint64_t refused;       /* events and lists rejected since startup */
    uint32_t beat_peer;     /* the peer that delivered the newest heartbeat, or NO_PEER */
    bool clock_agrees; /* the newest change's timestamp matched the local clock on arrival */
    bool persons_due;  /* HQ: some rows are not yet in the table of distinct persons */
    uint64_t persons_reached; /* the sequence number up to which they are */
    struct rate beats;        /* rate limit for new heartbeats */
    int64_t end_missed_ms;    /* since when the end of a revoked feed has been missing, or 0 */
    int64_t contact_ms;       /* the last contact, by the monotonic clock */
    uint64_t contact_s;       /* the same moment, by the wall clock */
    uint64_t contact_stored;  /* see META_CONTACT */
    /* The position of HQ's feed when this daemon first found the chapter in the roster. */
    struct replica_claim named_at;
    int64_t
        named_ms; /* when that was, or when the roster last moved the feed's end; 0: never */
};

#define NO_PEER UINT32_MAX
#define CLOCKS_APART_S 300 /* a smaller clock difference is harmless */

/* The state of every origin and every peer. */
struct feeds {
    struct node_feed *list[ORIGINS_MAX];
    struct replica_feed *pointers[ORIGINS_MAX]; /* point into `list`, for core/replica.h */
    struct replica_peer *peers[ORIGINS_MAX];
    struct feed_code {
        char code[CODE_SIZE];
        uint32_t index;     /* in `list` */
    } by_code[ORIGINS_MAX]; /* sorted */
    struct replica replica;
    uint32_t own; /* index of this node's feed */
    struct hq_beats hq_beats;
};

static inline struct node_feed *feeds_own(const struct node *node)
{
    return node->feeds->list[node->feeds->own];
}

/* Return the head that this node holds for one tier of a feed. */
static inline const struct feed_mark *feeds_mark(const struct node *node, uint32_t index,
                                                 enum tier tier)
{
    return &node->feeds->list[index]->replica.feed.tier[tier];
}

static inline const struct feed_mark *feeds_own_mark(const struct node *node)
{
    return feeds_mark(node, node->feeds->own, TIER_FEDERATION);
}

/* Pass an input to the fetch planner. Resulting fetch requests come from the next
 * feeds_plan(). */
void feeds_tell(struct node *node, const struct replica_input *input);
/* Get the fetch requests to send now, as effects of kind EFFECT_WANT. */
void feeds_plan(struct node *node, struct replica_effects *out_wants);
/* Return the index of the origin's feed, or NO_PEER if there is none. */
uint32_t feeds_find(const struct node *node, const char *origin);
/* Find or create the origin's feed. Return NO_PEER if ORIGINS_MAX is reached or memory runs
 * out. */
uint32_t feeds_make(struct node *node, const char *origin);
uint32_t feeds_find_peer(const struct node *node, const char *code);
uint32_t feeds_make_peer(struct node *node, const char *code);
void feeds_drop_parked(struct node_feed *feed);
void feeds_forget_beat(struct node_feed *feed);
/* Clear `building`, and free `copy` and `progress`. */
void feeds_end_building(struct node_feed *feed);
/* Schedule the hint, the heartbeat and the version vector that follow when a feed advances. */
void feeds_advanced(struct node *node, uint32_t index);
/* List the indices of the feeds in order of chapter code, and return their number. */
size_t feeds_order(const struct node *node, uint32_t out_order[ORIGINS_MAX]);
/* Decode the head of the feed's federation tier. Return false if the feed has none. */
bool feeds_head(const struct node_feed *feed, struct head *out_head);

#endif
