/* SPDX-License-Identifier: MPL-2.0 */
/* strings.c - Store bytes in memory first and then in a file, at the same offsets. */
#include "client/sheet/strings.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/base/temporary.h"

#define FIRST_CAPACITY (64 * 1024)

static enum status make_room(struct strings_store *store, size_t size)
{
    size_t capacity = store->capacity == 0 ? FIRST_CAPACITY : store->capacity;
    uint8_t *memory;

    while (capacity < store->memory_size + size)
        capacity *= 2;
    if (capacity == store->capacity)
        return OK;
    if ((memory = realloc(store->memory, capacity)) == NULL)
        return NO_MEMORY;
    store->memory = memory;
    store->capacity = capacity;
    return OK;
}

/* Append data.  The data of one call is either all in memory or all in the file. */
static enum status store_add(struct strings_store *store, const void *data, size_t size)
{
    enum status status;

    if (!store->has_file && store->memory_size + size <= STRINGS_MEMORY) {
        if ((status = make_room(store, size)) != OK)
            return status;
        if (size > 0)
            memcpy(store->memory + store->memory_size, data, size);
        store->memory_size += size;
    } else {
        if (!store->has_file && (status = temporary_open(&store->fd)) != OK)
            return status;
        store->has_file = true;
        if ((status = temporary_write(store->fd, data, size, store->size)) != OK)
            return status;
    }
    store->size += size;
    return OK;
}

static enum status store_read(const struct strings_store *store, uint64_t at, void *out,
                              size_t size)
{
    if (at >= store->memory_size)
        return size == 0 ? OK : temporary_read(store->fd, out, size, at);
    memcpy(out, store->memory + at, size);
    return OK;
}

enum status strings_add(struct strings *strings, struct slice text)
{
    const enum status status = store_add(&strings->texts, text.data, text.size);

    if (status != OK)
        return status;
    strings->count++;
    return store_add(&strings->ends, &strings->texts.size, sizeof strings->texts.size);
}

enum status strings_get(const struct strings *strings, uint64_t number, uint8_t *out,
                        size_t out_max, size_t *out_size)
{
    uint64_t begin = 0;
    uint64_t end;
    enum status status;

    if (number >= strings->count)
        return NOT_FOUND;
    status = store_read(&strings->ends, number * sizeof end, &end, sizeof end);
    if (status == OK && number > 0)
        status = store_read(&strings->ends, (number - 1) * sizeof end, &begin, sizeof begin);
    if (status != OK)
        return status;
    *out_size = end - begin > out_max ? out_max : (size_t)(end - begin);
    return store_read(&strings->texts, begin, out, *out_size);
}

static void store_done(struct strings_store *store)
{
    free(store->memory);
    if (store->has_file)
        (void)close(store->fd);
    memset(store, 0, sizeof *store);
}

void strings_done(struct strings *strings)
{
    store_done(&strings->texts);
    store_done(&strings->ends);
    strings->count = 0;
}
