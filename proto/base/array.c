/* SPDX-License-Identifier: MPL-2.0 */
/* array.c - Double the capacity of a full array. */
#include "proto/base/array.h"

#include <stdckdint.h>
#include <stdlib.h>

void *array_grow(void *items, size_t item_size, size_t count, size_t *capacity,
                 size_t first_capacity)
{
    size_t grown, size;
    void *larger;

    if (count < *capacity)
        return items;
    if (ckd_add(&grown, *capacity, *capacity == 0 ? first_capacity : *capacity) ||
        ckd_mul(&size, grown, item_size))
        return NULL;
    /* The simulator can make realloc() fail, but not reallocarray(). */
    larger = realloc(items, size);
    if (larger != NULL)
        *capacity = grown;
    return larger;
}
