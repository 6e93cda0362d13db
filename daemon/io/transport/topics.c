/* SPDX-License-Identifier: MPL-2.0 */
/* topics.c - leads a SUB from one set of topics to another. */
#include "daemon/io/transport/topics.h"

#include <stdlib.h>
#include <string.h>
#include <zmq.h>

static int compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

static bool tell(struct topics *topics, void *socket, int option, const char *prefix,
                 size_t size)
{
    return ++topics->spent <= SUBSCRIPTIONS_MAX &&
           zmq_setsockopt(socket, option, prefix, size) == 0;
}

/* Subscribes to, or cancels, those that `others` does not name.  others may be NULL. */
static bool tell_each(struct topics *topics, void *socket, int option,
                      const struct transport_topics *these,
                      const struct transport_topics *others)
{
    if (these->count == 0)
        return (others != NULL && others->count == 0) || tell(topics, socket, option, "", 0);
    for (size_t i = 0; i < these->count; i++) {
        const char *topic = these->list[i];

        if (others != NULL &&
            bsearch(topic, others->list, others->count, CODE_SIZE, compare) != NULL)
            continue;
        if (!tell(topics, socket, option, topic, strlen(topic) + 1))
            return false;
    }
    return true;
}

bool topics_subscribe(struct topics *topics, void *socket)
{
    topics->spent = 0;
    return tell_each(topics, socket, ZMQ_SUBSCRIBE, &topics->wanted, NULL);
}

/* The new ones go first, so that nothing is missed in between. */
bool topics_change(struct topics *topics, void *socket, const struct transport_topics *wanted)
{
    const bool done =
        socket == NULL || (tell_each(topics, socket, ZMQ_SUBSCRIBE, wanted, &topics->wanted) &&
                           tell_each(topics, socket, ZMQ_UNSUBSCRIBE, &topics->wanted, wanted));

    topics->wanted = *wanted;
    return done;
}
