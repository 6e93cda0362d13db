/* SPDX-License-Identifier: MPL-2.0 */
/* queue.h - Count the bytes that wait in one of libzmq's send queues.
 *
 * libzmq limits a queue by its number of messages. A queue must hold a small message from every
 * chapter, but not as many large ones. So send.c hands its messages to libzmq through this
 * module, which learns when libzmq's thread has released each. */
#ifndef CHAPTERD_TRANSPORT_QUEUE_H
#define CHAPTERD_TRANSPORT_QUEUE_H

#include "daemon/io/transport.h"

#include <zmq.h>

/* libzmq notices that messages have left only after each half of the limit, so a burst may find
 * just half of the queue free. That half must hold one heartbeat per chapter, because all
 * chapters answer HQ's heartbeat at once. */
#define QUEUE_MESSAGES_MAX (2 * (ORIGINS_MAX + 128))
/* For each dialled link, for the incoming links of a key together, and for all subscribers
 * together. */
#define QUEUE_BYTES_MAX ((size_t)64 * 1024 * 1024)
/* An incoming link may queue this much even if the other links of its key fill the limit. */
#define QUEUE_BYTES_ASSURED (QUEUE_BYTES_MAX / 16)

struct queue; /* NULL is an empty queue */
/* Copy the data into a frame, which counts toward the queue until it is sent or closed. Return
 * false if memory is short. */
bool queue_frame(struct queue **queue, struct slice data, zmq_msg_t *out_frame);
size_t queue_bytes(const struct queue *queue);
/* Stop counting. The frames stay valid. */
void queue_forget(struct queue **queue);

#endif
