/* SPDX-License-Identifier: MPL-2.0 */
/* fetch_progress.h - Tell a fetch that is advancing from one that is stuck.
 *
 * An active fetch request proves little, because its answer may never come or may fail again
 * and again. A fetch makes progress only when it gets further than it has been before.
 * node_turn() calls fetch_progress_turn(). The diagnosis raises no alarm about such a fetch,
 * and HQ's fetch of this chapter's feed (an *upload*) goes before those of other chapters. */
#ifndef CHAPTERD_SYNC_FETCH_PROGRESS_H
#define CHAPTERD_SYNC_FETCH_PROGRESS_H

#include "daemon/core/replica.h"

struct node;
struct progress;

struct fetch_progress {
    struct high_water {
        uint64_t from; /* the receiver's position; `done` starts again when it changes */
        uint64_t done; /* the most that any attempt has delivered */
        int64_t at_ms; /* when `done` last rose; 0: never */
        uint32_t peer;
    } fetch[ORIGINS_MAX], to_hq;
    struct high_water any_fetch; /* a copy of the one that rose last */
    uint64_t chunks;             /* the counter chunks_received in the previous turn */
};

void fetch_progress_turn(struct node *node);
/* Check whether this node lacks changes of the feed, and is either receiving them or busy
 * receiving other feeds first. */
bool fetch_progress_is_arriving(const struct node *node, uint32_t index);
/* Check whether HQ is receiving this chapter's feed in a long answer. */
bool fetch_progress_is_uploading(const struct node *node);
/* Check whether the other chapters are made to wait for that answer (R11.5). */
bool fetch_progress_hq_goes_first(const struct node *node);
/* Describe that answer. Return false if there is none at the moment. */
bool fetch_progress_upload(const struct node *node, struct progress *out);

#endif
