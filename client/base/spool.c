/* SPDX-License-Identifier: MPL-2.0 */
/* spool.c - Buffer bytes in a temporary file, through a window in memory.
 *
 * Sequential reads fill the whole window.  Random reads fill only a small part of it. */
#include "client/base/spool.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "client/base/temporary.h"

#define NEARBY_SIZE ((size_t)16 * 1024) /* bytes loaded for a random read */
#define PICK_SIZE 1024 /* enough for a usual row, which is picked in several pieces */
#define LANES_MAX 4096
#define LANE_SPAN (SPOOL_RUN_SIZE / 2) /* so that two runs rarely compete for a lane */

/* One small window for each LANE_SPAN bytes of the file.  They share `bytes` equally. */
struct spool_lanes {
    uint64_t begin[LANES_MAX];
    uint64_t end[LANES_MAX];
    uint8_t bytes[LANES_MAX * PICK_SIZE];
};

static uint64_t window_end(const struct spool *spool)
{
    return spool->window_at + spool->window_size;
}

static enum status put_away(struct spool *spool)
{
    enum status status;

    if (!spool->changed)
        return OK;
    if (!spool->has_file && (status = temporary_open(&spool->fd)) != OK)
        return status;
    spool->has_file = true;
    status = temporary_write(spool->fd, spool->window, spool->window_size, spool->window_at);
    spool->changed = status != OK;
    return status;
}

/* Write the window out and start an empty one at the end, ready for appending. */
static enum status move_to_end(struct spool *spool)
{
    const enum status status = put_away(spool);

    if (status != OK)
        return status;
    spool->window_at = spool->size;
    spool->window_size = 0;
    return OK;
}

enum status spool_add(struct spool *spool, const void *data, size_t size)
{
    const uint8_t *from = data;
    enum status status;

    if (spool->window == NULL && (spool->window = malloc(SPOOL_WINDOW_SIZE)) == NULL)
        return NO_MEMORY;
    if (window_end(spool) != spool->size && (status = move_to_end(spool)) != OK)
        return status;
    while (size > 0) {
        size_t room = SPOOL_WINDOW_SIZE - spool->window_size;

        if (room == 0) {
            if ((status = move_to_end(spool)) != OK)
                return status;
            room = SPOOL_WINDOW_SIZE;
        }
        if (room > size)
            room = size;
        memcpy(spool->window + spool->window_size, from, room);
        spool->changed = true;
        spool->window_size += room;
        spool->size += room;
        from += room;
        size -= room;
    }
    return OK;
}

static enum status move_to(struct spool *spool, uint64_t offset, size_t size, size_t wanted)
{
    const uint64_t left = spool->size - offset;
    enum status status;

    if (wanted < size)
        wanted = size;
    if (wanted > left)
        wanted = (size_t)left;
    if ((status = put_away(spool)) != OK)
        return status;
    spool->window_size = 0;
    status = temporary_read(spool->fd, spool->window, wanted, offset);
    if (status != OK)
        return status;
    spool->window_at = offset;
    spool->window_size = wanted;
    return OK;
}

static enum status get(struct spool *spool, uint64_t offset, size_t size, size_t wanted,
                       const uint8_t **out_bytes)
{
    enum status status;

    ASSERT(size <= SPOOL_PIECE_MAX && offset <= spool->size && size <= spool->size - offset);
    if ((offset < spool->window_at || offset + size > window_end(spool)) &&
        (status = move_to(spool, offset, size, wanted)) != OK)
        return status;
    *out_bytes = spool->window + (offset - spool->window_at);
    return OK;
}

enum status spool_get(struct spool *spool, uint64_t offset, size_t size,
                      const uint8_t **out_bytes)
{
    const bool onward = offset >= spool->window_at &&
                        offset - spool->window_at <= 2 * (uint64_t)SPOOL_WINDOW_SIZE;

    return get(spool, offset, size, onward ? SPOOL_WINDOW_SIZE : NEARBY_SIZE, out_bytes);
}

enum status spool_pick(struct spool *spool, uint64_t offset, size_t size,
                       const uint8_t **out_bytes)
{
    return get(spool, offset, size, PICK_SIZE, out_bytes);
}

enum status spool_merge(struct spool *spool, uint64_t offset, size_t size,
                        const uint8_t **out_bytes)
{
    const size_t count = (size_t)MIN(spool->size / LANE_SPAN + 1, LANES_MAX);
    const size_t share = MIN(sizeof spool->lanes->bytes / count, NEARBY_SIZE);
    const size_t lane = (size_t)(offset / LANE_SPAN % LANES_MAX);
    struct spool_lanes *lanes = spool->lanes;
    enum status status;

    ASSERT(offset <= spool->size && size <= spool->size - offset);
    if (spool->changed || size > share)
        return spool_pick(spool, offset, size, out_bytes);
    if (lanes == NULL && (lanes = spool->lanes = calloc(1, sizeof *lanes)) == NULL)
        return NO_MEMORY;
    if (offset < lanes->begin[lane] || offset + size > lanes->end[lane]) {
        const size_t wanted = (size_t)MIN(spool->size - offset, share);

        lanes->end[lane] = lanes->begin[lane] = offset;
        status = temporary_read(spool->fd, lanes->bytes + lane * share, wanted, offset);
        if (status != OK)
            return status;
        lanes->end[lane] += wanted;
    }
    *out_bytes = lanes->bytes + lane * share + (offset - lanes->begin[lane]);
    return OK;
}

enum status spool_change(struct spool *spool, uint64_t offset, const void *data, size_t size)
{
    const uint8_t *bytes;
    enum status status;

    if ((status = spool_get(spool, offset, size, &bytes)) != OK)
        return status;
    memcpy(spool->window + (bytes - spool->window), data, size);
    spool->changed = true;
    return OK;
}

enum status spool_add_item(struct spool *spool, struct slice item)
{
    const uint32_t size = (uint32_t)item.size;
    const enum status status =
        item.size > SPOOL_PIECE_MAX ? TOO_LARGE : spool_add(spool, &size, sizeof size);

    return status == OK ? spool_add(spool, item.data, item.size) : status;
}

enum status spool_next_item(struct spool *spool, uint64_t *offset, struct slice *out_item)
{
    const uint8_t *bytes = NULL;
    uint32_t size;
    enum status status;

    if (*offset == spool->size)
        return NOT_FOUND;
    if ((status = spool_pick(spool, *offset, sizeof size, &bytes)) != OK)
        return status;
    memcpy(&size, bytes, sizeof size);
    if ((status = spool_pick(spool, *offset + sizeof size, size, &bytes)) != OK)
        return status;
    *offset += sizeof size + size;
    *out_item = slice_of(bytes, size);
    return OK;
}

enum status spool_finish(struct spool *spool)
{
    return spool->has_file ? put_away(spool) : OK;
}

void spool_done(struct spool *spool)
{
    free(spool->window);
    free(spool->lanes);
    if (spool->has_file)
        (void)close(spool->fd);
    memset(spool, 0, sizeof *spool);
}
