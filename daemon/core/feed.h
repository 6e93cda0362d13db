/* SPDX-License-Identifier: MPL-2.0 */
/* feed.h - Decide whether a chapter's incoming changes continue those already accepted.
 *
 * A feed is the sequence of changes that one chapter, its origin, has made. A head is the
 * origin's signed summary of the feed at one sequence number. sync/ calls feed_judge() for each
 * head that arrives, to learn whether it is new, already known, out of order or in conflict
 * with an accepted head. The functions are pure (no clock, I/O or allocation), and the caller
 * owns every struct. */
#ifndef CHAPTERD_FEED_H
#define CHAPTERD_FEED_H

#include "proto/head.h"

/* An accepted head, without its counts and digests. */
struct feed_mark {
    uint64_t epoch;
    uint64_t seq; /* 0 if there is no head yet */
    uint64_t prev_seq;
    uint64_t horizon;
    uint8_t hash[HASH_SIZE];
    uint8_t prev_hash[HASH_SIZE];
};

/* Why a feed accepts no more changes in an epoch. */
enum feed_freeze { FREEZE_NONE, FREEZE_FORKED, FREEZE_DIVERGED };

struct feed {
    char origin[CODE_SIZE];
    struct feed_mark tier[TIERS_PUBLISHED]; /* the current head of each tier that is held */
    enum feed_freeze freeze;
    uint64_t freeze_epoch;
    struct feed_mark heads[HEADS_KEPT]; /* ring buffer of accepted heads, to detect forks */
    size_t head_count;
    size_t head_next;
    /* Used only for this node's feed, during recovery (epoch.h). */
    bool recovering; /* accept heads of the closed epoch, even if the feed is frozen in it */
    /* the local state is ahead of the closed state or conflicts with it, and is being
     * replaced */
    bool replacing;
    bool asking; /* this chapter waits for HQ to open an epoch for it */
};

/* What the roster says about an origin: its current epoch, the instance that may sign in that
 * epoch, and the head at which the previous epoch was closed. */
struct feed_term {
    uint64_t epoch;
    uint64_t instance;
    uint64_t closed_seq;
    uint8_t closed_hash[HASH_SIZE];
    bool ended;   /* suspended or revoked: accept nothing after (until_epoch, until_seq) */
    bool revoked; /* ended permanently: nodes that are past the end roll back to it (R4.4) */
    uint64_t until_epoch;
    uint64_t until_seq; /* 0 means that nothing more is accepted */
};

/* The result of validating a peer's head. A bad head is a verdict, never an error status. */
enum feed_verdict {
    FEED_EXTENDS,      /* continues the local state; the caller must still check the digests */
    FEED_KNOWN,        /* not newer than the local state */
    FEED_GAP,          /* the changes start after the local state */
    FEED_SNAPSHOT,     /* newer, but reachable only by a snapshot (a list from 0) */
    FEED_FORK,         /* conflicts with an accepted head, which proves a fork */
    FEED_FROZEN,       /* the origin's epoch is frozen here */
    FEED_LATER_EPOCH,  /* the local roster does not know that epoch or instance yet */
    FEED_CLOSED_EPOCH, /* in a closed epoch, and after the closed head or in conflict with it */
    FEED_ENDED,        /* after the point at which HQ suspended or revoked the chapter */
    FEED_LEAPS,        /* so far ahead that it could exhaust the sequence numbers */
    FEED_VERDICT_COUNT
};

void feed_init(struct feed *feed, const char *origin);
void feed_mark_of(const struct head *head, struct feed_mark *out_mark);
/* Compare two positions by (epoch, seq). Return -1, 0 or 1. */
int feed_compare(uint64_t epoch_a, uint64_t seq_a, uint64_t epoch_b, uint64_t seq_b);

/* R21.6: Check whether a copy has taken over while this chapter asks for an epoch. The copy's
 * changes must not overwrite values of tier hq that only this directory has. */
bool feed_is_superseded(const struct feed *feed, const struct feed_term *term);
/* Classify a head by R13.4. The head must be well formed and its signature verified. Its list
 * of changes starts at `since`, where 0 means a snapshot. On FEED_FORK, *out_other is the
 * accepted head that it conflicts with. */
enum feed_verdict feed_judge(const struct feed *feed, enum tier tier,
                             const struct feed_term *term, const struct head *head,
                             uint64_t since, const struct feed_mark **out_other);
/* Check whether seq is further ahead than an origin can write between two heads (R13.4 i).
 * Always false if neither mark nor term has a sequence number yet. */
bool feed_leaps(const struct feed_mark *mark, const struct feed_term *term, uint64_t seq);
/* Check whether epoch is implausibly far above the epochs of both the roster and mark (R15.2).
 * HQ cannot have forgotten that many epochs, so the key must have been stolen. */
bool feed_epoch_leaps(const struct feed_mark *mark, const struct feed_term *term,
                      uint64_t epoch);
/* Check whether this is exactly the head at which HQ closed the previous epoch. */
bool feed_is_closed_head(const struct feed_term *term, uint64_t epoch, uint64_t seq,
                         const uint8_t hash[HASH_SIZE]);
/* Check whether a head of a closed epoch comes after the closed head or conflicts with it. No
 * node accepts such a head (R13.4 b). */
bool feed_is_closed_off(const struct feed_term *term, uint64_t epoch, uint64_t seq,
                        const uint8_t hash[HASH_SIZE]);
/* Check whether the current epoch continues from the state at mark (R13.5). If it does not,
 * that state may belong to another history and hold changes that the current epoch lacks. */
bool feed_on_line(const struct feed *feed, const struct feed_mark *mark,
                  const struct feed_term *term);
/* Check whether the feed is frozen in that epoch, and so accepts none of its changes. */
bool feed_frozen(const struct feed *feed, uint64_t epoch);
/* Check whether exactly this head was accepted before. A duplicate needs no validation
 * (R13.2). */
bool feed_remembers(const struct feed *feed, const struct head *head);
/* Return the accepted head that conflicts with a head (R14.1) or with a heartbeat (R14.5), or
 * NULL if there is none. */
const struct feed_mark *feed_conflict(const struct feed *feed, const struct head *head);
const struct feed_mark *feed_beat_conflict(const struct feed *feed, const struct beat *beat);
/* Return an accepted head that contradicts (epoch, seq, hash) as in R14.5, or NULL if there is
 * none. The caller sends it to the peer that claimed that position. */
const struct feed_mark *feed_contradicts(const struct feed *feed, uint64_t epoch, uint64_t seq,
                                         const uint8_t hash[HASH_SIZE]);

/* Advance the given tiers to head, and remember the head. It must not be lower than their
 * current head, unless feed_go_back() was called first. */
void feed_advance(struct feed *feed, unsigned tiers, const struct head *head);
/* Check whether mark is past the head at which HQ revoked the chapter (R4.4). */
bool feed_is_beyond(const struct feed_term *term, const struct feed_mark *mark);
/* Reset the given tiers, so that they can advance to a lower head (R13.13). */
void feed_go_back(struct feed *feed, unsigned tiers);
void feed_remember(struct feed *feed, const struct feed_mark *mark);

#endif
