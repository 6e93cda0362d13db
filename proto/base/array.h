/* SPDX-License-Identifier: MPL-2.0 */
/* array.h - Grow an array on the heap as items are appended to it. */
#ifndef CHAPTERD_PROTO_ARRAY_H
#define CHAPTERD_PROTO_ARRAY_H

#include <stddef.h>

#include "chapterd/status.h"

/* Make room for one more item in an array that holds `count`.  An array without capacity gets
 * `first_capacity`, and a full one is doubled.  Returns the array, which may have moved.
 * Returns NULL and changes nothing if memory runs out. */
void *array_grow(void *items, size_t item_size, size_t count, size_t *capacity,
                 size_t first_capacity) MUST_CHECK;

#endif
