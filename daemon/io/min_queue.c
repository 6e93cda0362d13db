/* SPDX-License-Identifier: MPL-2.0 */
/* min_queue.c - Keep sorted chunks of items in a binary heap. */
#include "daemon/io/min_queue.h"

#include <endian.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CHUNK_ITEMS 2048

struct min_queue_chunk {
    uint8_t *items;
    uint8_t *next;
    uint8_t *end;
};

/* Give the same order as memcmp(), which is slower. */
static int compare_keys(const void *a, const void *b)
{
    uint64_t left[2];
    uint64_t right[2];

    memcpy(left, a, MIN_QUEUE_KEY_SIZE);
    memcpy(right, b, MIN_QUEUE_KEY_SIZE);
    const size_t half = left[0] == right[0];
    const uint64_t x = be64toh(left[half]);
    const uint64_t y = be64toh(right[half]);

    return (x > y) - (x < y);
}

/* Overwrite the items first, because they are personal data. */
static void free_items(uint8_t *items, size_t size)
{
    if (items != NULL)
        sodium_memzero(items, size);
    free(items);
}

static enum status make_chunk(struct min_queue *queue)
{
    const size_t size = queue->unsorted_count * queue->item_size;
    size_t at = queue->chunk_count;
    struct min_queue_chunk *heap = reallocarray(queue->heap, at + 1, sizeof *heap);
    uint8_t *items;

    if (heap == NULL)
        return NO_MEMORY;
    queue->heap = heap;
    if ((items = malloc(size)) == NULL)
        return NO_MEMORY;
    memcpy(items, queue->unsorted, size);
    qsort(items, queue->unsorted_count, queue->item_size, compare_keys);
    for (; at > 0 && compare_keys(items, heap[(at - 1) / 2].next) < 0; at = (at - 1) / 2)
        heap[at] = heap[(at - 1) / 2];
    heap[at] = (struct min_queue_chunk){ items, items, items + size };
    queue->chunk_count++;
    queue->unsorted_count = 0;
    return OK;
}

enum status min_queue_add(struct min_queue *queue, const void *item)
{
    if (queue->unsorted == NULL &&
        (queue->unsorted = malloc(CHUNK_ITEMS * queue->item_size)) == NULL)
        return NO_MEMORY;
    if (queue->unsorted_count == CHUNK_ITEMS && make_chunk(queue) != OK)
        return NO_MEMORY;
    memcpy(queue->unsorted + queue->unsorted_count++ * queue->item_size, item,
           queue->item_size);
    queue->count++;
    return OK;
}

enum status min_queue_peek(struct min_queue *queue, void *out_item)
{
    if (queue->count == 0)
        return NOT_FOUND;
    if (queue->unsorted_count != 0 && make_chunk(queue) != OK)
        return NO_MEMORY;
    memcpy(out_item, queue->heap[0].next, queue->item_size);
    return OK;
}

void min_queue_pop(struct min_queue *queue)
{
    struct min_queue_chunk *heap = queue->heap;
    struct min_queue_chunk top = heap[0];
    size_t at = 0;

    queue->count--;
    top.next += queue->item_size;
    if (top.next == top.end) {
        free_items(top.items, (size_t)(top.end - top.items));
        top = heap[--queue->chunk_count];
    }
    for (size_t child = 1; child < queue->chunk_count; at = child, child = 2 * at + 1) {
        if (child + 1 < queue->chunk_count)
            child += compare_keys(heap[child + 1].next, heap[child].next) < 0;
        if (compare_keys(top.next, heap[child].next) <= 0)
            break;
        heap[at] = heap[child];
    }
    heap[at] = top;
}

void min_queue_done(struct min_queue *queue)
{
    for (size_t i = 0; i < queue->chunk_count; i++)
        free_items(queue->heap[i].items, (size_t)(queue->heap[i].end - queue->heap[i].items));
    free_items(queue->unsorted, CHUNK_ITEMS * queue->item_size);
    free(queue->heap);
    *queue = (struct min_queue){ .item_size = queue->item_size };
}
