/* SPDX-License-Identifier: MPL-2.0 */
/* headway.h - Tell a transfer that is getting somewhere from one that is stuck.
 *
 * An active fetch request proves little, because its answer may never come or may fail again
 * and again. A transfer makes headway only when it gets further than it has been before.
 * node_turn() calls headway_turn(). The diagnosis raises no alarm about such a transfer, and
 * an upload to HQ goes before those to other chapters. */
#ifndef CHAPTERD_SYNC_HEADWAY_H
#define CHAPTERD_SYNC_HEADWAY_H

#include "daemon/core/replica.h"

struct node;
struct progress;

struct headway {
    struct high_water {
        uint64_t from; /* the receiver's position; `done` starts again when it changes */
        uint64_t done; /* the most that any attempt has transferred */
        int64_t at_ms; /* when `done` last rose; 0: never */
        uint32_t peer;
    } fetch[ORIGINS_MAX], to_hq;
    struct high_water any_fetch; /* a copy of the one that rose last */
    uint64_t chunks;             /* the counter chunks_received in the previous turn */
};

void headway_turn(struct node *node);
/* Check whether this node lacks changes of the feed, and is either receiving them or busy
 * receiving other feeds first. */
bool headway_is_arriving(const struct node *node, uint32_t index);
/* Check whether HQ is receiving this chapter's feed in a long answer. */
bool headway_is_uploading(const struct node *node);
/* Check whether the other chapters are made to wait for that answer (R11.5). */
bool headway_hq_goes_first(const struct node *node);
/* Describe that answer. Return false if there is none at the moment. */
bool headway_upload(const struct node *node, struct progress *out);

#endif
