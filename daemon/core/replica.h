/* SPDX-License-Identifier: MPL-2.0 */
/* replica.h - what to fetch from whom, and how far each feed is known to be.  Pure: a step
 * takes an input and the time, changes the caller's structs, and lists effects for the node to
 * carry out.
 *
 * Events travel by PUB/SUB, which may lose anything; this is what makes up for it.  Peers claim
 * (hello, parked events) to stand somewhere; where a claim is beyond my own state, one `want`
 * per (feed, tiers) goes to one peer at a time, with backoff, until the digests agree. */
#ifndef CHAPTERD_REPLICA_H
#define CHAPTERD_REPLICA_H

#include "daemon/core/feed.h"
#include "daemon/core/pause.h"

struct replica_claim {
    uint64_t epoch;
    uint64_t seq;
};

bool replica_claim_newer(const struct replica_claim *claim, const struct feed_mark *mark);

/* A chapter's node with which there is at least one link. */
struct replica_peer {
    char code[CODE_SIZE];
    bool up;
    struct replica_claim claim[ORIGINS_MAX][TIERS_PUBLISHED];
    struct pause pause[ORIGINS_MAX][TIERS_PUBLISHED];
    uint32_t wants; /* under way */
    bool silent;    /* one was not answered, and nothing good came since */
};

#define MISMATCH_PEERS_MAX 4
struct replica_pull {
    bool active;
    unsigned tiers;
    uint32_t peer; /* index */
    uint64_t request;
    uint64_t epoch;
    uint64_t since;
    uint64_t next_index;
    uint64_t base;
    int64_t deadline_ms;
};

struct replica_tier {
    struct replica_claim target; /* the newest head that anyone claims, or that was proven */
    struct replica_claim proven; /* the newest that a verified head or beat names */
    uint32_t attempts;           /* pulls begun: each time another peer is first */
    int64_t behind_since_ms;     /* 0: not behind */
    int64_t retry_at_ms;         /* nobody is asked before */
    uint32_t failures;           /* in a row, whoever failed */
    uint32_t round;              /* grows with each advance */
    uint32_t failed_peers;       /* in this round */
    uint32_t answered;           /* peer whose answer ended last, plus one; 0: none */
    bool snapshot;               /* ask since 0 */
    bool damaged; /* my own rows do not match my head: any verified list replaces them */
    bool counted; /* recounted clean since the last advance */
    uint32_t mismatch_peer[MISMATCH_PEERS_MAX];
    uint32_t mismatches;
};

struct replica_feed {
    struct feed feed;
    bool followed[TIERS_PUBLISHED]; /* this node replicates that tier of it */
    bool fetchable;                 /* it is a known chapter's, and something of it is taken */
    bool ended;   /* HQ suspended or revoked it: nothing is taken beyond until */
    bool revoked; /* for good: whoever stands beyond goes back to there */
    struct replica_claim until;
    bool own;
    struct replica_tier tier[TIERS_PUBLISHED];
    struct replica_pull pull[TIERS_PUBLISHED]; /* a pull of both tiers sits in the first */
    /* freshness */
    struct beat beat; /* newest by (boot, counter); boot 0: none */
    int64_t beat_at_ms;
};

struct replica {
    bool is_hq;
    struct replica_feed **feeds; /* of the caller, any order; index = the feed's index */
    size_t feed_count;
    struct replica_peer **peers;
    size_t peer_count;
    uint64_t next_request;
    uint64_t random_state; /* for jitter; seeded by the caller */
    size_t pulls;
};

enum replica_input_kind {
    INPUT_CLAIM, /* peer says where it stands in feed/tier: epoch, seq */
    INPUT_HEARD, /* a verified head or beat of feed names (epoch, seq); who has it is open */
    INPUT_GAP, /* an event of peer was parked: its head is claimed, and due after GAP_WAIT_MS */
    INPUT_CHUNK,     /* the pull's next chunk came */
    INPUT_ADVANCED,  /* tiers of feed reached a head: clears failures, mismatches, behind */
    INPUT_ENDED,     /* the pull of request is over: success or not */
    INPUT_FAILED,    /* the pull of request failed: refused, timed out, peer lost */
    INPUT_MISMATCH,  /* peer's list did not lead my rows to its head */
    INPUT_RECOUNTED, /* result of a recount: clean or damaged */
    INPUT_PEER_DOWN,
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
    bool first; /* a claim in the first hello of a link: no event is on its way */
    /* Of a mismatch: it came in the answer to a want, not in an event that came unasked. */
    bool answer;
};

enum replica_effect_kind {
    EFFECT_WANT,   /* send want(feed, tiers, epoch, since) to peer under request */
    EFFECT_RECOUNT /* recount my rows of feed/tiers */
};
struct replica_effect {
    enum replica_effect_kind kind;
    uint32_t peer;
    uint32_t feed;
    unsigned tiers;
    uint64_t epoch;
    uint64_t since;
    uint64_t request;
};
#define REPLICA_EFFECTS_MAX 64
struct replica_effects {
    size_t count;
    int64_t next_ms; /* when a TICK is due at the latest; INT64_MAX if nothing waits */
    struct replica_effect list[REPLICA_EFFECTS_MAX];
};

/* Effects are appended; those that do not fit come with the next TICK. */
void replica_step(struct replica *replica, const struct replica_input *input, int64_t now_ms,
                  struct replica_effects *out_effects);

/* The active pull with that request, NULL if it is not (any more) one. */
struct replica_pull *replica_pull_of(struct replica *replica, uint64_t request,
                                     uint32_t *out_feed);
/* By the keys in force now, a beat of the feed is not its origin's: what the beat proved counts
 * no more (R15.4). */
void replica_disproved(struct replica *replica, uint32_t index);
/* Whoever failed to bring the feed may be asked at once: it was not their fault. */
void replica_forgive(struct replica *replica, uint32_t index);
/* Takes over where the roster ends the feed: nothing beyond is fetched.  If the end is lifted,
 * what was held back is fetched again. */
void replica_set_end(struct replica *replica, uint32_t index, const struct feed_term *term);
/* Is there something to fetch up to where the feed ended? */
bool replica_end_missed(const struct replica_feed *feed, enum tier tier);
/* May a list since 0 that verifies by itself prove divergence (R13.12)?  Only after a clean
 * recount. */
bool replica_may_prove(const struct replica_feed *feed, enum tier tier,
                       const struct head *head);

#endif
