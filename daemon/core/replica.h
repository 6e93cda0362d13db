/* SPDX-License-Identifier: MPL-2.0 */
/* replica.h - Decide which missing changes to fetch, from which peer, and when (anti-entropy).
 *
 * New changes are broadcast over PUB/SUB, which may lose any message. Peers also report how far
 * they have got in each chapter's sequence of changes (its feed). When a peer is ahead of this
 * node, this module plans a fetch request (`want` on the wire). There is one request per feed
 * and set of field groups (tiers). The module asks one peer at a time, with backoff, until the
 * local copy matches the checksums that the chapter signed.
 *
 * The module is a pure state machine. turn/feeds.c passes each input and the time to
 * replica_step(), which updates the caller's structs and returns effects for the node to carry
 * out. Its parts are replica_step.c, target.c, choice.c, planner.c, supervise.c and
 * attempt.c. */
#ifndef CHAPTERD_REPLICA_H
#define CHAPTERD_REPLICA_H

#include "daemon/core/feed.h"
#include "daemon/core/fetch_peer.h"
#include "daemon/core/pause.h"

struct replica_claim {
    uint64_t epoch;
    uint64_t seq;
};

bool replica_claim_newer(const struct replica_claim *claim, const struct feed_mark *mark);

/* A peer, which is the node of another chapter, and what it claims to hold. */
struct replica_peer {
    char code[CODE_SIZE];
    bool up;
    struct replica_claim claim[ORIGINS_MAX][TIERS_PUBLISHED];
    struct pause pause[ORIGINS_MAX][TIERS_PUBLISHED];
    uint32_t wants;     /* fetch requests in progress */
    bool silent;        /* it left a request unanswered and has delivered nothing valid since */
    struct pace pace;   /* of its answers */
    uint64_t rows;      /* the estimated size of the answers in progress */
    uint64_t received;  /* bytes that arrived while requests were in progress */
    int64_t asked_ms;   /* when `wants` last rose from 0 */
    int64_t sampled_ms; /* when the last sample of `pace` ended */
    int64_t flowing_until_ms; /* a message is in transit, so no request is late before then */
};

#define MISMATCH_PEERS_MAX 4
struct replica_pull {
    bool active;
    unsigned tiers;
    uint32_t peer; /* index into replica.peers */
    uint64_t request;
    uint64_t epoch;
    uint64_t since;
    uint64_t next_index;
    uint64_t rows;   /* its share of replica_peer.rows */
    bool lingers;    /* it is slow, and no longer takes one of the PULLS_MAX slots */
    uint32_t credit; /* chunks that the peer may still send */
    int64_t begun_ms;
    int64_t heard_ms; /* when it began or its last chunk arrived */
    int64_t deadline_ms;
};

struct replica_tier {
    struct replica_claim target; /* the newest position that is claimed or verified */
    struct replica_claim proven; /* the newest position named by a verified head or heartbeat */
    int64_t proven_ms;           /* when one of those last named a head that is lacking here */
    uint32_t attempts;           /* fetches started; used to rotate through the peers */
    int64_t behind_since_ms;     /* 0 if not behind */
    int64_t retry_at_ms;         /* no fetch starts before this time */
    uint32_t failures;           /* consecutive failures, over all peers */
    uint32_t round;              /* incremented each time the tier advances */
    uint32_t failed_peers;       /* in this round */
    uint32_t answered;           /* 1 + the peer whose answer ended last; 0 if none */
    bool snapshot;               /* request a snapshot (a list since 0) */
    /* the local rows do not match their head, so any verified list replaces them */
    bool damaged;
    bool counted; /* a recount since the last advance found no damage */
    uint32_t mismatch_peer[MISMATCH_PEERS_MAX];
    uint32_t mismatches;
    struct fetch_peer fetch_peer; /* of the fetch in this tier's slot */
    struct fetch_peer resting;    /* the former one, while `fetch_peer` is on trial */
    uint32_t handovers;   /* times in this round that another peer took over, or was tried */
    uint32_t trials;      /* in this round */
    uint32_t tried_peer;  /* the last one that was on trial */
    int64_t rivals_at_ms; /* when to compare it with the other peers again */
    /* The last search found at most one peer worth asking. Do not look at the others before
     * this time, unless there is news. */
    int64_t search_at_ms;
    uint32_t sole_peer;   /* 1 + the index of that peer; 0 if there was none */
    uint32_t origin_peer; /* 1 + the index of the origin's peer; 0 until it is found */
};

struct replica_feed {
    struct feed feed;
    bool followed[TIERS_PUBLISHED]; /* this node replicates that tier */
    bool fetchable; /* the chapter is known, and some of its changes are accepted */
    bool ended;     /* suspended or revoked: accept nothing after `until` */
    bool revoked;   /* ended permanently: nodes that are past `until` roll back to it */
    struct replica_claim until;
    bool own;
    struct replica_tier tier[TIERS_PUBLISHED];
    struct replica_pull pull[TIERS_PUBLISHED]; /* a fetch of both tiers uses the first slot */
    /* Used by freshness.h. */
    struct beat beat;        /* the newest heartbeat by (boot, counter); boot is 0 if none */
    int64_t beat_at_ms;      /* its age counts from this time (R15.15) */
    int64_t beat_arrived_ms; /* when it first arrived, which may be later */
    bool echo_repeats;       /* the heartbeat before it had the same boot and the same echo */
    /* HQ's word that the origin had no later head than this one at that time (R15.12). */
    struct confirmation {
        struct replica_claim head; /* seq is 0 if there is none */
        uint8_t hash[HASH_SIZE];
        int64_t at_ms;
    } confirmed;
};

struct replica {
    bool is_hq;
    /* owned by the caller, in any order; a feed's index refers to this array */
    struct replica_feed **feeds;
    size_t feed_count;
    struct replica_peer **peers;
    size_t peer_count;
    uint64_t next_request;
    uint64_t random_state;      /* for jitter; seeded by the caller */
    size_t pulls;               /* requests in progress that take a slot */
    size_t lingering;           /* the other requests in progress */
    int64_t line_busy_until_ms; /* some peer's bytes keep arriving */
    /* Since this node last had nothing to fetch: the sequence numbers that have arrived, and
     * the time for which requests were in progress. */
    uint64_t run_seqs;
    int64_t run_ms, run_counted_ms;
};

enum replica_input_kind {
    INPUT_CLAIM,    /* `peer` claims to hold `feed` and `tiers` up to (epoch, seq) */
    INPUT_HEARD,    /* a verified head or heartbeat names (epoch, seq); its holder is unknown */
    INPUT_GAP,      /* an out-of-order event from `peer` was parked; fetch after GAP_WAIT_MS */
    INPUT_CHUNK,    /* the next chunk of a fetch arrived */
    INPUT_ADVANCED, /* `tiers` reached a new head; resets failures, mismatches and lag */
    INPUT_ENDED,    /* the answer to `request` is complete, whether valid or not */
    INPUT_FAILED,   /* `request` was refused, timed out or lost its peer */
    INPUT_MISMATCH, /* the changes from `peer` did not match their head */
    INPUT_RECOUNTED, /* a recount found the local rows clean or damaged */
    INPUT_PEER_DOWN,
    INPUT_CUT,     /* the link that carried the requests to `peer` is lost, but `peer` is up */
    INPUT_TRAFFIC, /* a sample of the link to `peer` */
    INPUT_POSTPONED, /* this node cannot send `request` yet */
    INPUT_TICK
};
struct replica_input {
    enum replica_input_kind kind;
    uint32_t peer;
    uint32_t feed;
    unsigned tiers;
    uint64_t epoch;
    uint64_t seq;
    uint64_t request;
    bool clean;
    bool first; /* the claim is from a link's first hello, so no event is in flight */
    /* For INPUT_MISMATCH: the changes answered a fetch request and were not a broadcast
     * event. */
    bool answer;
    /* For INPUT_CHUNK: the whole answer has that `since` and `base`, and has reached `seq`. */
    uint64_t since, base;
    /* For INPUT_CHUNK: it is the last. For INPUT_TRAFFIC: a message ended, and it was not a
     * chunk that others will follow. */
    bool finished;
    /* For INPUT_TRAFFIC. */
    uint64_t bytes; /* received since the previous sample, including parts of messages */
    int64_t round_trip_ms;
    bool queued;  /* this node's messages to the peer are waiting to leave ... */
    bool leaving; /* ... and some have left since the previous sample */
};

enum replica_effect_kind {
    EFFECT_WANT,   /* send a fetch request (feed, tiers, epoch, since, request) to `peer` */
    EFFECT_RECOUNT /* recompute the digests of the local rows of `feed` and `tiers` */
};
struct replica_effect {
    enum replica_effect_kind kind;
    uint32_t peer;
    uint32_t feed;
    unsigned tiers;
    uint64_t epoch;
    uint64_t since;
    uint64_t request;
    uint32_t credit;
    bool apart; /* the fetch peer has changed, and different peers' rows must not be mixed */
};
#define REPLICA_EFFECTS_MAX 64
struct replica_effects {
    size_t count;
    int64_t next_ms; /* the deadline for the next INPUT_TICK; INT64_MAX if none */
    struct replica_effect list[REPLICA_EFFECTS_MAX];
};

/* Process one input and append the effects. Effects that do not fit are returned by the next
 * INPUT_TICK. */
void replica_step(struct replica *replica, const struct replica_input *input, int64_t now_ms,
                  struct replica_effects *out_effects);

/* Check whether an input that was just processed calls for an INPUT_TICK. */
bool replica_needs_tick(const struct replica *replica, const struct replica_input *input);
/* Return the credit to send after a chunk of that fetch, which may be 0. */
uint32_t replica_grant(const struct replica *replica, struct replica_pull *pull);
/* Check whether that tier lacks something that is worth fetching. */
bool replica_lacks(const struct replica_feed *feed, enum tier tier);

/* Return the active fetch with that request number, or NULL if there is none. */
struct replica_pull *replica_pull_of(struct replica *replica, uint64_t request,
                                     uint32_t *out_feed);
/* Forget the position that a head or heartbeat proved. Call this when the proof no longer
 * verifies with the origin's current keys (R15.4), or when the origin has lost that head. */
void replica_disproved(struct replica *replica, uint32_t index);
/* Clear all backoff for the feed. Call this when the failures were not the peers' fault. */
void replica_forgive(struct replica *replica, uint32_t index);
/* Copy from the roster the point at which the feed ends. Nothing after it is fetched. If the
 * end is lifted, the changes that were held back are fetched. */
void replica_set_end(struct replica *replica, uint32_t index, const struct feed_term *term);
/* Check whether an ended feed still needs a fetch to reach its end point. */
bool replica_end_missed(const struct replica_feed *feed, enum tier tier);
/* Check whether a snapshot that is valid in itself may be taken as proof of divergence
 * (R13.12). This requires a recount that found the local rows undamaged. */
bool replica_may_prove(const struct replica_feed *feed, enum tier tier,
                       const struct head *head);

#endif
