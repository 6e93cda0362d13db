/* SPDX-License-Identifier: MPL-2.0 */
/* progress.h - Report the speed of each peer's connection and the progress of fetches.
 *
 * The figures come from fetch requests, both this node's and those that it answers. The
 * diagnosis shows them to users. Nothing here changes any state. */
#ifndef CHAPTERD_SYNC_PROGRESS_H
#define CHAPTERD_SYNC_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

struct node;

enum progress_way { PROGRESS_FROM_PEER, PROGRESS_TO_PEER };

/* Return the measured speed in bytes per second, or 0 if it is unknown. Only a fetch that
 * takes some seconds is measured, so the speed of a fast connection is usually unknown. */
uint64_t progress_speed(const struct node *node, uint32_t peer, enum progress_way way);
/* Check whether the connection was measured to be slow in either direction. */
bool progress_is_slow(const struct node *node, uint32_t peer);

/* One fetch of a feed. `done` and `total` count sequence numbers. A record that changed
 * several times takes several of them but is sent once, so `total` is an upper bound on the
 * records, and the time is an estimate. */
struct progress {
    uint32_t peer;
    bool interrupted; /* the connection was cut, and the fetch will resume */
    uint64_t done;
    uint64_t total;       /* 0 if unknown */
    int64_t remaining_ms; /* -1 if unknown */
};

/* Describe the fetch of any tier of that feed. Return false if there is none. */
bool progress_of_fetch(const struct node *node, uint32_t feed, struct progress *out);
/* Describe the answer that this node is sending to that peer. Return false if there is none. */
bool progress_of_answer(const struct node *node, uint32_t peer, uint32_t feed,
                        struct progress *out);
/* Describe all that this node lacks and connected peers hold, including feeds that it has not
 * asked for yet. `peer` answers the largest fetch. Return false if nothing is being
 * fetched. */
bool progress_of_all_fetches(const struct node *node, struct progress *out);

#endif
