/* SPDX-License-Identifier: MPL-2.0 */
/* queue.c - Make frames that subtract their size from a counter when libzmq releases them. */
#include "daemon/io/transport/queue.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

struct queue {
    atomic_size_t holders; /* reference count: the owner and each frame */
    atomic_size_t bytes;
};
struct queued {
    struct queue *queue;
    size_t size;
    uint8_t data[];
};

static void drop(struct queue *queue)
{
    if (atomic_fetch_sub(&queue->holders, 1) == 1)
        free(queue);
}

/* This may run in any thread. */
static void release(void *data, void *hint)
{
    struct queued *queued = hint;

    (void)data;
    atomic_fetch_sub(&queued->queue->bytes, queued->size);
    drop(queued->queue);
    free(queued);
}

bool queue_frame(struct queue **queue, struct slice data, zmq_msg_t *out_frame)
{
    struct queued *queued;

    if (*queue == NULL) {
        if ((*queue = malloc(sizeof **queue)) == NULL)
            return false;
        atomic_init(&(*queue)->holders, 1);
        atomic_init(&(*queue)->bytes, 0);
    }
    if ((queued = malloc(sizeof *queued + data.size)) == NULL)
        return false;
    queued->queue = *queue;
    queued->size = data.size;
    if (data.size > 0)
        memcpy(queued->data, data.data, data.size);
    if (zmq_msg_init_data(out_frame, queued->data, data.size, release, queued) != 0) {
        free(queued);
        return false;
    }
    atomic_fetch_add(&(*queue)->holders, 1);
    atomic_fetch_add(&(*queue)->bytes, data.size);
    return true;
}

size_t queue_bytes(const struct queue *queue)
{
    return queue == NULL ? 0 : atomic_load(&queue->bytes);
}

void queue_forget(struct queue **queue)
{
    if (*queue != NULL)
        drop(*queue);
    *queue = NULL;
}
