/* SPDX-License-Identifier: MPL-2.0 */
/* sorter.c - Keep sorted chunks of items in a binary heap. */
#include "daemon/io/sorter.h"

#include <endian.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CHUNK_ITEMS 2048

struct sorter_chunk {
    uint8_t *items;
    uint8_t *next;
    uint8_t *end;
};

/* Give the same order as memcmp(), which is slower. */
static int compare_keys(const void *a, const void *b)
{
    uint64_t left[2];
    uint64_t right[2];

    memcpy(left, a, SORTER_KEY_SIZE);
    memcpy(right, b, SORTER_KEY_SIZE);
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

static enum status make_chunk(struct sorter *sorter)
{
    const size_t size = sorter->unsorted_count * sorter->item_size;
    size_t at = sorter->chunk_count;
    struct sorter_chunk *heap = reallocarray(sorter->heap, at + 1, sizeof *heap);
    uint8_t *items;

    if (heap == NULL)
        return NO_MEMORY;
    sorter->heap = heap;
    if ((items = malloc(size)) == NULL)
        return NO_MEMORY;
    memcpy(items, sorter->unsorted, size);
    qsort(items, sorter->unsorted_count, sorter->item_size, compare_keys);
    for (; at > 0 && compare_keys(items, heap[(at - 1) / 2].next) < 0; at = (at - 1) / 2)
        heap[at] = heap[(at - 1) / 2];
    heap[at] = (struct sorter_chunk){ items, items, items + size };
    sorter->chunk_count++;
    sorter->unsorted_count = 0;
    return OK;
}

enum status sorter_add(struct sorter *sorter, const void *item)
{
    if (sorter->unsorted == NULL &&
        (sorter->unsorted = malloc(CHUNK_ITEMS * sorter->item_size)) == NULL)
        return NO_MEMORY;
    if (sorter->unsorted_count == CHUNK_ITEMS && make_chunk(sorter) != OK)
        return NO_MEMORY;
    memcpy(sorter->unsorted + sorter->unsorted_count++ * sorter->item_size, item,
           sorter->item_size);
    sorter->count++;
    return OK;
}

enum status sorter_peek(struct sorter *sorter, void *out_item)
{
    if (sorter->count == 0)
        return NOT_FOUND;
    if (sorter->unsorted_count != 0 && make_chunk(sorter) != OK)
        return NO_MEMORY;
    memcpy(out_item, sorter->heap[0].next, sorter->item_size);
    return OK;
}

void sorter_pop(struct sorter *sorter)
{
    struct sorter_chunk *heap = sorter->heap;
    struct sorter_chunk top = heap[0];
    size_t at = 0;

    sorter->count--;
    top.next += sorter->item_size;
    if (top.next == top.end) {
        free_items(top.items, (size_t)(top.end - top.items));
        top = heap[--sorter->chunk_count];
    }
    for (size_t child = 1; child < sorter->chunk_count; at = child, child = 2 * at + 1) {
        if (child + 1 < sorter->chunk_count)
            child += compare_keys(heap[child + 1].next, heap[child].next) < 0;
        if (compare_keys(top.next, heap[child].next) <= 0)
            break;
        heap[at] = heap[child];
    }
    heap[at] = top;
}

void sorter_done(struct sorter *sorter)
{
    for (size_t i = 0; i < sorter->chunk_count; i++)
        free_items(sorter->heap[i].items,
                   (size_t)(sorter->heap[i].end - sorter->heap[i].items));
    free_items(sorter->unsorted, CHUNK_ITEMS * sorter->item_size);
    free(sorter->heap);
    *sorter = (struct sorter){ .item_size = sorter->item_size };
}
