/* SPDX-License-Identifier: MPL-2.0 */
/* link_log.h - Log when peers connect, disconnect or cannot be reached, and why.
 *
 * Each condition is logged once. A peer whose connection keeps flapping gets a periodic summary
 * instead. node_turn() calls link_log_turn() in every iteration of the event loop. */
#ifndef CHAPTERD_SYNC_LINK_LOG_H
#define CHAPTERD_SYNC_LINK_LOG_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"

struct node;

#define LINK_LOG_MISSED_MS 20000 /* log a dialled peer that has not answered for this long */
/* HQ: log the chapters not heard from this long after startup */
#define LINK_LOG_ABSENT_MS 45000
#define LINK_LOG_LOSSES_MAX 3      /* disconnections logged individually per window */
#define LINK_LOG_WINDOW_MS 1800000 /* the length of that window */
#define LINK_LOG_CALM_MS 600000 /* a peer with no change for this long has stopped flapping */
#define LINK_LOG_SUMMARY_MS 3600000 /* the interval between summaries of a flapping peer */

struct link_log {
    struct link_log_peer {
        bool up;         /* at the last check */
        bool missed;     /* its failure to answer has been logged */
        bool denied;     /* its rejection of this node's key has been logged */
        bool unsteady;   /* it is flapping, and is only summarized */
        unsigned losses; /* since window_ms, or since told_ms if it is flapping */
        int64_t window_ms;
        int64_t told_ms;
        int64_t changed_ms;
    } peers[ORIGINS_MAX];
    uint64_t changes_seen; /* links.changes at the last check */
    int64_t due_ms;
    bool absent_told;
};

/* Log what has changed since the last call. */
void link_log_turn(struct node *node);

#endif
