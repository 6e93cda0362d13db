/* SPDX-License-Identifier: MPL-2.0 */
/* leaves.h - many leaves of a digest, summed by a second thread while the turn puts their rows.
 * The result is that of digest_add and digest_subtract.  For a few leaves no thread is made. */
#ifndef CHAPTERD_IO_LEAVES_H
#define CHAPTERD_IO_LEAVES_H

#include "proto/digest.h"

#include <pthread.h>

#define LEAVES_AT_ONCE 1024
#define LEAVES_VALUES_SIZE ((size_t)96 * 1024)

struct leaves_pile {
    const char *origin;
    size_t count;
    size_t values_size;
    struct digest_sum sum[TIERS_PUBLISHED]; /* of those that were worked off */
    struct {
        struct change change;
        enum tier tier;
        int sign;
    } list[LEAVES_AT_ONCE];
    uint8_t values[LEAVES_VALUES_SIZE];
};

struct leaves {
    struct digest_sum *sums;
    size_t count;
    bool running; /* the thread has the pile that is not being filled */
    pthread_t thread;
    unsigned filled;
    struct leaves_pile pile[2];
};

/* sums, one for each tier, and origin must stay until leaves_done. */
void leaves_init(struct leaves *leaves, const char *origin, struct digest_sum *sums);
/* sign is 1 or -1.  The change is copied.  Count and bytes of the sum follow at once, its lanes
 * with leaves_done. */
void leaves_add(struct leaves *leaves, enum tier tier, const struct change *change, int sign);
/* Waits for the thread.  Takes one that is zeroed, or done already. */
void leaves_done(struct leaves *leaves);

#endif
