/* SPDX-License-Identifier: MPL-2.0 */
/* link_log.h - the log's account of other nodes: who was reached, who was lost, and why.  Each is
 * told once; a peer that comes and goes is summed up. */
#ifndef CHAPTERD_SYNC_LINK_LOG_H
#define CHAPTERD_SYNC_LINK_LOG_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"

struct node;

#define LINK_LOG_MISSED_MS 20000   /* who is dialled for so long without an answer is told */
#define LINK_LOG_ABSENT_MS 45000   /* HQ: who was not heard by then, since the start, is told */
#define LINK_LOG_LOSSES_MAX 3      /* told one by one within */
#define LINK_LOG_WINDOW_MS 1800000 /* this time */
#define LINK_LOG_CALM_MS 600000    /* a peer that stays as it is for so long is steady again */
#define LINK_LOG_SUMMARY_MS 3600000 /* else it is summed up so often */

struct link_log {
    struct link_log_peer {
        bool up;         /* as it was seen last */
        bool missed;     /* it was told that it does not answer, */
        bool denied;     /* or that it refuses this node's key */
        bool unsteady;   /* it comes and goes: summed up */
        unsigned losses; /* since window_ms; of an unsteady one since told_ms */
        int64_t window_ms;
        int64_t told_ms;
        int64_t changed_ms;
    } peers[ORIGINS_MAX];
    uint64_t changes_seen; /* of links */
    int64_t due_ms;
    bool absent_told;
};

/* Each turn: writes what is new. */
void link_log_turn(struct node *node);

#endif
