/* SPDX-License-Identifier: MPL-2.0 */
/* sketches.c - Keep the sketches in a sorted array that grows at its end. */
#include "daemon/own/sketches.h"

#include <stdlib.h>

#define GROWTH_MIN 256
#define BLANKED_SHARE 8 /* start again when one in this many is blank */

void sketches_done(struct sketches *sketches)
{
    free(sketches->list);
    *sketches = (struct sketches){ .list = NULL };
}

size_t sketches_after(const struct sketches *sketches, uint64_t seq)
{
    size_t low = 0;

    for (size_t high = sketches->count; low < high;) {
        const size_t middle = low + (high - low) / 2;

        if (sketches->list[middle].seq <= seq)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

void sketches_add(struct sketches *sketches, uint64_t previous, uint64_t seq,
                  const struct sketch *sketch)
{
    if (previous > sketches->reached || seq <= sketches->reached || seq > UINT32_MAX)
        return;
    if (sketches->count == sketches->capacity) {
        const size_t capacity = sketches->count + sketches->count / 4 + GROWTH_MIN;
        struct sketch *list = reallocarray(sketches->list, capacity, sizeof *list);

        if (list == NULL)
            return;
        sketches->list = list;
        sketches->capacity = capacity;
    }
    if (sketch != NULL)
        sketches->list[sketches->count++] = *sketch;
    sketches->reached = seq;
}

void sketches_blank(struct sketches *sketches, uint64_t seq)
{
    const size_t at = sketches_after(sketches, seq - 1);

    if (at == sketches->count || sketches->list[at].seq != seq)
        return;
    sketches->list[at] = (struct sketch){ .seq = (uint32_t)seq };
    if (++sketches->blanked > sketches->count / BLANKED_SHARE)
        sketches_done(sketches);
}
