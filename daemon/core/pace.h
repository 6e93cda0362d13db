/* SPDX-License-Identifier: MPL-2.0 */
/* pace.h - Measure the speed of a connection, and derive timeouts, sizes and windows from it.
 *
 * core/replica.h keeps one measurement for the answers that arrive from each peer, and
 * sync/serve.c one for the answers that it sends to each peer. The functions are pure. */
#ifndef CHAPTERD_PACE_H
#define CHAPTERD_PACE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PACE_SLOW_BYTES_PER_S 32000 /* a connection below 256 kbit/s is slow */
#define PACE_PATIENCE_MS_MAX 60000

/* One direction of the connection to a peer. A zeroed struct stands for a fast connection. */
struct pace {
    uint64_t bytes; /* carried in `ms`; older samples weigh less */
    int64_t ms;
    uint32_t samples;      /* taken while the connection was the bottleneck */
    int64_t round_trip_ms; /* 0 if unknown */
};

/* Record that the connection carried `bytes` in `ms`. `saturated` says that more was waiting
 * all that time. Otherwise the sample only shows that the connection is at least that fast. */
void pace_add(struct pace *pace, uint64_t bytes, int64_t ms, bool saturated);
/* Replace all samples with one long one. */
void pace_set(struct pace *pace, uint64_t bytes, int64_t ms);
/* Return the measured speed in bytes per second, or 0 if there are too few samples. */
uint64_t pace_measured(const struct pace *pace);
/* Return the measured speed, or else a cautious guess from the round trip. Never return 0. */
uint64_t pace_speed(const struct pace *pace);
/* Check whether pace_speed() is slow. */
bool pace_seems_slow(const struct pace *pace);
/* Return how long an answer may pause before it counts as lost. */
int64_t pace_patience_ms(const struct pace *pace);
/* Return how many chunks of one answer may be in flight. */
uint32_t pace_credit(const struct pace *pace);
/* Return how many bytes may be in flight. They keep the connection busy, but delay other
 * messages only briefly. */
uint64_t pace_window(const struct pace *pace);
/* Return the size to which a chunk is filled if `answers` take turns on the connection, and
 * compression leaves `packed_percent` of a chunk. */
size_t pace_chunk_size(const struct pace *pace, size_t answers, unsigned packed_percent);

#endif
