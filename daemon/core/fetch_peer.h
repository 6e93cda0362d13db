/* SPDX-License-Identifier: MPL-2.0 */
/* fetch_peer.h - Decide when a long fetch passes from one peer to another (R12.18).
 *
 * No chunk can be verified before the last one, so a slow honest peer looks like one that
 * trickles data on purpose. The peer that is asked, the *fetch peer*, therefore keeps its
 * fetch, also across cuts, until another peer promises to be much faster, or proves faster in a
 * short trial. Only a trial shows whether the fetch peer or this node's own line is slow. The
 * planner calls these pure functions. */
#ifndef CHAPTERD_FETCH_PEER_H
#define CHAPTERD_FETCH_PEER_H

#include "daemon/core/pace.h"

#define FETCH_PEER_TURN_MS 20000    /* the least time that a fetch peer gets */
#define FETCH_PEER_UNTRIED_MS 90000 /* a shorter fetch is not worth the cost of a trial */
#define FETCH_PEER_TRIAL_MS 15000
#define FETCH_PEER_WAIT_MS_MAX 30000 /* the longest wait for a fetch peer that was cut off */
#define FETCH_PEER_ROW_BYTES 64      /* the presumed size of a compressed row */

/* The peer that was last asked for one tier of a feed, over all requests that it was sent. */
struct fetch_peer {
    uint32_t peer; /* 1 + its index; 0 if none */
    unsigned tiers;
    bool keeps;         /* it is asked next, because it has sent part of its answer */
    int64_t spent_ms;   /* for which it has held the fetch */
    int64_t asked_ms;   /* for which its requests have run since the last trial */
    int64_t waited_ms;  /* for which another peer could have been asked since its last chunk */
    int64_t counted_ms; /* when those times were last updated */
    uint64_t bytes;     /* received from it in spent_ms, for any request */
    uint64_t counted_bytes;
    uint64_t since, base, reached; /* of its answer; base is 0 before the first chunk */
    uint64_t seqs;                 /* sequence numbers that it has covered ... */
    int64_t seqs_ms;               /* ... and the time for which its requests ran */
};

enum fetch_peer_state {
    FETCH_PEER_ASKED, /* a request is in progress */
    FETCH_PEER_BUSY,  /* with the requests for other feeds */
    FETCH_PEER_AWAY   /* it cannot be asked at present */
};

/* Charge the fetch peer for the time since the last call, and credit it with the bytes.
 * `received` is the peer's running total. */
void fetch_peer_count(struct fetch_peer *current, uint64_t received,
                      enum fetch_peer_state state, int64_t now_ms);
/* Check whether the fetch peer has had its turn. The turn doubles with each handover, so that
 * peers that take turns finish in the end. */
bool fetch_peer_had_turn(const struct fetch_peer *current, uint32_t handovers);
/* Check whether the fetch peer should hand over to a rival with that pace, whose answer would
 * have at most `rows` rows. */
bool fetch_peer_is_outrun(const struct fetch_peer *current, const struct pace *rival,
                          uint64_t rows);
/* Check whether it is time to try another peer, after that many trials. */
bool fetch_peer_is_due_for_trial(const struct fetch_peer *current, uint32_t trials);
/* Check whether the peer on trial has delivered fast enough to replace the fetch peer. */
bool fetch_peer_wins_trial(const struct fetch_peer *tried, const struct fetch_peer *current);
/* Check whether a fetch peer that cannot be asked is still worth waiting for. */
bool fetch_peer_is_awaited(const struct fetch_peer *current);

#endif
