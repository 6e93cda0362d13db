/* SPDX-License-Identifier: MPL-2.0 */
/* topics.h - Keep a SUB socket subscribed to the topics that the node asks for.
 *
 * dial.c subscribes each new socket, and dialled.c applies later changes. A publisher bans
 * peers that send too many subscriptions, so this module asks for a new socket before it
 * reaches that limit. */
#ifndef CHAPTERD_TRANSPORT_TOPICS_H
#define CHAPTERD_TRANSPORT_TOPICS_H

#include "daemon/io/transport.h"

/* The most subscriptions and cancellations on one connection. A publisher treats more as a
 * flood. */
#define SUBSCRIPTIONS_MAX (2 * ORIGINS_MAX)

struct topics {
    struct transport_topics wanted;
    size_t count_max; /* the most topics that were ever requested */
    size_t spent;     /* how much of SUBSCRIPTIONS_MAX the current socket has used */
};

/* Subscribe a new socket. On failure, return false with libzmq's errno. */
bool topics_subscribe(struct topics *topics, void *socket);
/* Change the topics. `socket` may be NULL. Return false if the caller must replace the
 * socket. */
bool topics_change(struct topics *topics, void *socket, const struct transport_topics *wanted);

#endif
