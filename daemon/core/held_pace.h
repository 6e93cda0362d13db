/* SPDX-License-Identifier: MPL-2.0 */
/* held_pace.h - Decide when a node makes its next held backup, and of which kind.
 *
 * Two token buckets keep the traffic low, and deadlines keep the file at most about an hour
 * behind.  held/making.c is the caller.  Times are by the wall clock, so that they survive a
 * restart. */
#ifndef CHAPTERD_HELD_PACE_H
#define CHAPTERD_HELD_PACE_H

#include "daemon/core/rate.h"

#define HELD_QUIET_S 30    /* the pause after which a series of changes counts as finished */
#define HELD_BUSY_S 600    /* the longest wait for that pause */
#define HELD_BEHIND_S 3600 /* the longest wait for credit */

enum held_kind { HELD_SEND_NOTHING, HELD_SEND_DIFFERENCE, HELD_SEND_BASE };

struct held_pace {
    struct rate differences, bases;
    uint64_t base_s; /* when the base was made */
};

struct held_need {
    uint64_t now_s;
    uint64_t waiting_s; /* the oldest change that the file lacks; 0: none */
    bool is_quiet;
    uint64_t base_size; /* 0: there is no base for the present key */
    uint64_t difference_size;
    bool is_outdated; /* an erasure waits for a new base */
    bool is_free;     /* every holder is on this machine */
};

enum held_kind held_pace_decide(struct held_pace pace, const struct held_need *need);
/* Check whether a difference is so large that a base is sent in its place. */
bool held_pace_prefers_base(uint64_t base_size, uint64_t difference_size);
/* Pay for a file of `size` bytes, from the bucket of the kind that was decided. */
void held_pace_charge(struct held_pace *pace, enum held_kind decided, uint64_t base_size,
                      uint64_t size, uint64_t now_s);

#endif
