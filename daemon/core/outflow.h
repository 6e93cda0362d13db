/* SPDX-License-Identifier: MPL-2.0 */
/* outflow.h - Send chunks to a peer no faster than its link carries them (R12.19).
 *
 * Chunks that wait in a queue delay heartbeats and hellos, and their size is fixed before the
 * speed is known. sync/serve.c therefore asks here before each chunk. The functions are
 * pure. */
#ifndef CHAPTERD_OUTFLOW_H
#define CHAPTERD_OUTFLOW_H

#include "daemon/core/pace.h"

#define OUTFLOW_SAMPLE_MS 50

/* The chunks on their way to one peer. Positions count the bytes of one connection. */
struct outflow {
    struct pace pace;
    uint64_t acknowledged;
    uint64_t sent_to; /* the position at which the last chunk ends */
    int64_t sent_ms;  /* when it was sent */
    int64_t moved_ms; /* when `acknowledged` last rose, or a chunk entered an idle link */
    unsigned packed_percent; /* what compression left of recent chunks; 0 if unknown */
};

/* Begin a new connection. Only a slow speed is kept, because the peer may have moved. */
void outflow_restart(struct outflow *outflow);
/* Record the connection's counters. */
void outflow_sample(struct outflow *outflow, uint64_t acknowledged, uint64_t unsent,
                    int64_t round_trip_ms, int64_t now_ms);
/* Return when to take the next sample while there is a backlog. */
int64_t outflow_sample_at_ms(const struct outflow *outflow, int64_t sampled_ms);
/* Record a chunk of `size` bytes that took `packed` bytes on the link. */
void outflow_sent(struct outflow *outflow, size_t size, size_t packed, int64_t now_ms);
/* Return the bytes up to the end of the last chunk that have not been acknowledged. */
uint64_t outflow_backlog(const struct outflow *outflow);
bool outflow_has_room(const struct outflow *outflow);
/* Return the size to which the next chunk is filled if `answers` take turns. */
size_t outflow_chunk_size(const struct outflow *outflow, size_t answers, bool packs);

#endif
