/* SPDX-License-Identifier: MPL-2.0 */
/* fetch_peer.c - Weigh the fetch peer's time so far against what another peer promises. */
#include "daemon/core/fetch_peer.h"

#define STEP_MS_MAX 2000 /* a longer step means that this node was busy or had no one to ask */
#define DOUBLINGS_MAX 12
/* A rival must be this many times as fast. It then makes up for the fetch peer's whole work in
 * that fraction of the time, and peers that share one slow line do not displace each other. */
#define RIVAL_FACTOR 8
#define TRIAL_FACTOR 2
#define RIVAL_SPEED_MIN 1000           /* an old measurement must not rule a peer out forever */
#define SPARE_BYTES (2u * 1024 * 1024) /* for large rows, and other answers on the same link */
#define ROWS_MAX UINT32_MAX            /* a claim may be any number */

void fetch_peer_count(struct fetch_peer *current, uint64_t received,
                      enum fetch_peer_state state, int64_t now_ms)
{
    const int64_t passed_ms = now_ms - current->counted_ms;
    const int64_t step_ms = passed_ms < STEP_MS_MAX ? passed_ms : STEP_MS_MAX;

    current->spent_ms += step_ms;
    if (state == FETCH_PEER_ASKED)
        current->asked_ms += step_ms;
    if (state == FETCH_PEER_AWAY)
        current->waited_ms += step_ms;
    current->counted_ms = now_ms;
    current->bytes += received - current->counted_bytes;
    current->counted_bytes = received;
}

static int64_t doubled(int64_t ms, uint32_t times)
{
    return ms << (times < DOUBLINGS_MAX ? times : DOUBLINGS_MAX);
}

bool fetch_peer_had_turn(const struct fetch_peer *current, uint32_t handovers)
{
    return current->spent_ms >= doubled(FETCH_PEER_TURN_MS, handovers);
}

bool fetch_peer_is_due_for_trial(const struct fetch_peer *current, uint32_t trials)
{
    /* Each trial wastes bytes if this node's own line is slow, so they quickly become rare. */
    return current->asked_ms >= doubled(FETCH_PEER_UNTRIED_MS, 2 * trials);
}

bool fetch_peer_wins_trial(const struct fetch_peer *tried, const struct fetch_peer *current)
{
    return tried->bytes * (uint64_t)(current->spent_ms / 1000) >
           TRIAL_FACTOR * current->bytes * (uint64_t)(tried->spent_ms / 1000);
}

bool fetch_peer_is_outrun(const struct fetch_peer *current, const struct pace *rival,
                          uint64_t rows)
{
    const uint64_t speed =
        pace_speed(rival) > RIVAL_SPEED_MIN ? pace_speed(rival) : RIVAL_SPEED_MIN;
    const uint64_t could = speed * (uint64_t)(current->spent_ms / 1000);
    const uint64_t whole = (rows < ROWS_MAX ? rows : ROWS_MAX) * FETCH_PEER_ROW_BYTES;

    /* The second test catches a fetch peer that looks fast because it sends padding. */
    return could > RIVAL_FACTOR * current->bytes || could > 2 * whole + SPARE_BYTES;
}

bool fetch_peer_is_awaited(const struct fetch_peer *current)
{
    /* Do not wait longer than the work took that would be lost. */
    return current->waited_ms < FETCH_PEER_WAIT_MS_MAX &&
           current->waited_ms < current->spent_ms - current->waited_ms;
}
