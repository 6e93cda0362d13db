/* SPDX-License-Identifier: MPL-2.0 */
/* min_queue.h - Sort many small items in memory, without one long pause.
 *
 * HQ's count of distinct persons uses this to write its tables in key order. Items are sorted
 * in small chunks as they are added, and the chunks are merged as items are taken. Adding and
 * taking may alternate. */
#ifndef CHAPTERD_IO_MIN_QUEUE_H
#define CHAPTERD_IO_MIN_QUEUE_H

#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"

#define MIN_QUEUE_KEY_SIZE 16 /* an item begins with its key, which is compared as bytes */

/* Set item_size and zero the rest. */
struct min_queue {
    size_t item_size;
    size_t count;
    uint8_t *unsorted; /* the items of the next chunk */
    size_t unsorted_count;
    struct min_queue_chunk *heap; /* the chunk with the smallest key is first */
    size_t chunk_count;
};

enum status min_queue_add(struct min_queue *queue,
                          const void *item) MUST_CHECK; /* or NO_MEMORY */
/* Copy an item with the smallest key. Return NOT_FOUND if there is none, or NO_MEMORY. */
enum status min_queue_peek(struct min_queue *queue, void *out_item) MUST_CHECK;
/* Remove the item that min_queue_peek() has just returned. */
void min_queue_pop(struct min_queue *queue);
/* Free all items. The queue can be used again. */
void min_queue_done(struct min_queue *queue);

#endif
