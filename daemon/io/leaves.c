/* SPDX-License-Identifier: MPL-2.0 */
/* leaves.c - Sum digest leaves with double buffering.
 *
 * The caller fills one pile while a thread processes the other. They share no data, so no lock
 * is needed. No thread remains once the work is done. */
#include "daemon/io/leaves.h"

#include <signal.h>
#include <string.h>

#define LEAVES_FEW 32 /* up to this many are summed directly, without touching a pile */

_Static_assert(RECORD_SIZE_MAX <= LEAVES_VALUES_SIZE, "a pile must fit the largest value");

/* Process up to `max` leaves from the top of the pile. */
static void work_off_some(struct leaves_pile *pile, size_t max)
{
    for (; pile->count > 0 && max > 0; max--) {
        const struct leaf *leaf = &pile->list[--pile->count];

        digest_add_lanes(&pile->sum[leaf->tier], pile->origin, leaf->tier, &leaf->change,
                         leaf->sign);
        pile->values_size -= leaf->change.value[leaf->tier].size;
    }
}

static void *work_off(void *pile)
{
    work_off_some(pile, SIZE_MAX);
    return NULL;
}

static void wait_for_thread(struct leaves *leaves)
{
    if (leaves->running)
        (void)pthread_join(leaves->thread, NULL);
    leaves->running = false;
}

/* Hand the full pile to a thread. If the previous thread is still running, do a little of the
 * work here instead. */
static void hand_over(struct leaves *leaves)
{
    struct leaves_pile *pile = &leaves->pile[leaves->filled];
    sigset_t all;
    sigset_t before;

    if (leaves->running && pthread_tryjoin_np(leaves->thread, NULL) != 0) {
        work_off_some(pile, LEAVES_FEW / 2);
        return;
    }
    (void)sigfillset(&all); /* signals must go to the event loop's thread */
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    leaves->running = pthread_create(&leaves->thread, NULL, work_off, pile) == 0;
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (leaves->running)
        leaves->filled = !leaves->filled;
    else
        (void)work_off(pile);
}

void leaves_init(struct leaves *leaves, const char *origin, struct digest_sum *sums)
{
    memset(leaves, 0, offsetof(struct leaves, pile));
    leaves->sums = sums;
    for (size_t i = 0; i < 2; i++) {
        memset(&leaves->pile[i], 0, offsetof(struct leaves_pile, list));
        leaves->pile[i].origin = origin;
    }
}

void leaves_add(struct leaves *leaves, enum tier tier, const struct change *change, int sign)
{
    const struct slice value = change->value[tier];
    struct leaves_pile *pile = &leaves->pile[leaves->filled];

    digest_add_count(&leaves->sums[tier], tier, change, sign);
    if (++leaves->count <= LEAVES_FEW || value.size > RECORD_SIZE_MAX) {
        digest_add_lanes(&leaves->sums[tier], pile->origin, tier, change, sign);
        return;
    }
    while (pile->count == LEAVES_AT_ONCE ||
           pile->values_size + value.size > sizeof pile->values) {
        hand_over(leaves);
        pile = &leaves->pile[leaves->filled];
    }
    memcpy(pile->values + pile->values_size, value.data, value.size);
    pile->list[pile->count].change = *change;
    pile->list[pile->count].change.value[tier].data = pile->values + pile->values_size;
    pile->list[pile->count].tier = tier;
    pile->list[pile->count].sign = sign;
    pile->values_size += value.size;
    pile->count++;
}

void leaves_done(struct leaves *leaves)
{
    if (leaves->count <= LEAVES_FEW)
        return;
    leaves->count = 0;
    (void)work_off(&leaves->pile[leaves->filled]);
    wait_for_thread(leaves);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        for (size_t i = 0; i < DIGEST_LANES; i++)
            leaves->sums[tier].lanes[i] +=
                leaves->pile[0].sum[tier].lanes[i] + leaves->pile[1].sum[tier].lanes[i];
}
