/* SPDX-License-Identifier: MPL-2.0 */
/* leaves.h - Hash large batches of records on a second thread.
 *
 * A chapter's checksum (its digest) is the sum of one hash, called a leaf, per record.
 * own/write.c and sync/staging.c add leaves here, and a helper thread sums them while the event
 * loop stores the rows. The result equals that of digest_add() and digest_subtract(). A small
 * batch uses no thread. */
#ifndef CHAPTERD_IO_LEAVES_H
#define CHAPTERD_IO_LEAVES_H

#include "proto/digest.h"

#include <pthread.h>

#define LEAVES_AT_ONCE 256
#define LEAVES_VALUES_SIZE ((size_t)96 * 1024)

struct leaves_pile {
    const char *origin;
    size_t count;
    size_t values_size;
    struct digest_sum sum[TIERS_PUBLISHED]; /* of the leaves processed so far */
    struct leaf {
        struct change change;
        enum tier tier;
        int sign;
    } list[LEAVES_AT_ONCE];
    uint8_t values[LEAVES_VALUES_SIZE];
};

struct leaves {
    struct digest_sum *sums;
    size_t count;
    bool running; /* the thread is working on the pile that is not being filled */
    pthread_t thread;
    unsigned filled;
    struct leaves_pile pile[2];
};

/* Start a batch. `sums` has one sum per tier. It and `origin` must stay valid until
 * leaves_done(). */
void leaves_init(struct leaves *leaves, const char *origin, struct digest_sum *sums);
/* Add (sign 1) or subtract (sign -1) a leaf. The change is copied. The sum's count and bytes
 * are updated at once, but its lanes are complete only after leaves_done(). */
void leaves_add(struct leaves *leaves, enum tier tier, const struct change *change, int sign);
/* Wait for the thread and complete the sums. It is safe to call this on a zeroed or finished
 * batch. */
void leaves_done(struct leaves *leaves);

#endif
