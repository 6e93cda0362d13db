/* SPDX-License-Identifier: MPL-2.0 */
/* sorter.h - Sort many small items in memory, without one long pause.
 *
 * HQ's count of distinct persons uses this to write its tables in key order. Items are sorted
 * in small chunks as they are added, and the chunks are merged as items are taken. Adding and
 * taking may alternate. */
#ifndef CHAPTERD_IO_SORTER_H
#define CHAPTERD_IO_SORTER_H

#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"

#define SORTER_KEY_SIZE 16 /* an item begins with its key, which is compared as bytes */

/* Set item_size and zero the rest. */
struct sorter {
    size_t item_size;
    size_t count;
    uint8_t *unsorted; /* the items of the next chunk */
    size_t unsorted_count;
    struct sorter_chunk *heap; /* the chunk with the smallest key is first */
    size_t chunk_count;
};

enum status sorter_add(struct sorter *sorter, const void *item) MUST_CHECK; /* or NO_MEMORY */
/* Copy an item with the smallest key. Return NOT_FOUND if there is none, or NO_MEMORY. */
enum status sorter_peek(struct sorter *sorter, void *out_item) MUST_CHECK;
/* Remove the item that sorter_peek() has just returned. */
void sorter_pop(struct sorter *sorter);
/* Free all items. The sorter can be used again. */
void sorter_done(struct sorter *sorter);

#endif
