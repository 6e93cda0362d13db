/* SPDX-License-Identifier: MPL-2.0 */
/* array.c - Double the capacity of a full array. */
#include "proto/base/array.h"

#include <stdint.h>
#include <stdlib.h>

void *array_grow(void *items, size_t item_size, size_t count, size_t *capacity,
                 size_t first_capacity)
{
    const size_t added = *capacity == 0 ? first_capacity : *capacity;

    if (count < *capacity)
        return items;
    if (added > SIZE_MAX / item_size - *capacity)
        return NULL;
    /* The simulator can make realloc() fail, but not reallocarray(). */
    items = realloc(items, (*capacity + added) * item_size);
    if (items != NULL)
        *capacity += added;
    return items;
}
