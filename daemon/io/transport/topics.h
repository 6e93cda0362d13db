/* SPDX-License-Identifier: MPL-2.0 */
/* topics.h - what a SUB subscribes to. */
#ifndef CHAPTERD_TRANSPORT_TOPICS_H
#define CHAPTERD_TRANSPORT_TOPICS_H

#include "daemon/io/transport.h"

/* Made and cancelled on one connection.  A publisher takes more for a flood. */
#define SUBSCRIPTIONS_MAX (2 * ORIGINS_MAX)

struct topics {
    struct transport_topics wanted;
    size_t count_max; /* that were ever wanted */
    size_t spent;     /* of SUBSCRIPTIONS_MAX, by the socket that there is */
};

/* For a new socket.  False with libzmq's errno. */
bool topics_subscribe(struct topics *topics, void *socket);
/* socket may be NULL.  False: it must give way to a new one. */
bool topics_change(struct topics *topics, void *socket, const struct transport_topics *wanted);

#endif
