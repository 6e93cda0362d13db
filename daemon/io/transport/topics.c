/* SPDX-License-Identifier: MPL-2.0 */
/* topics.c - Change a SUB socket's subscriptions from one set of topics to another. */
#include "daemon/io/transport/topics.h"

#include <stdlib.h>
#include <string.h>
#include <zmq.h>

/* Leave a margin, because the publisher may count the previous connection's last frames toward
 * this one. */
#define SPENT_MAX (SUBSCRIPTIONS_MAX * 3 / 4)

static int compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* `others` may be NULL, here and below. */
static bool lacks(const struct transport_topics *others, const char *topic)
{
    return others == NULL ||
           bsearch(topic, others->list, others->count, CODE_SIZE, compare) == NULL;
}

static size_t count_lacking(const struct transport_topics *these,
                            const struct transport_topics *others)
{
    size_t count = these->count == 0 && (others == NULL || others->count != 0);

    for (size_t i = 0; i < these->count; i++)
        count += lacks(others, these->list[i]);
    return count;
}

/* Subscribe to, or unsubscribe from, the topics that are in `these` but not in `others`. */
static bool tell(void *socket, int option, const struct transport_topics *these,
                 const struct transport_topics *others)
{
    if (these->count == 0 && count_lacking(these, others) != 0)
        return zmq_setsockopt(socket, option, "", 0) == 0;
    for (size_t i = 0; i < these->count; i++)
        if (lacks(others, these->list[i]) &&
            zmq_setsockopt(socket, option, these->list[i], strlen(these->list[i]) + 1) != 0)
            return false;
    return true;
}

bool topics_subscribe(struct topics *topics, void *socket)
{
    topics->spent = count_lacking(&topics->wanted, NULL);
    return tell(socket, ZMQ_SUBSCRIBE, &topics->wanted, NULL);
}

/* Keep enough budget to subscribe to all topics again. A socket is then replaced when it is
 * needed less, not when it is needed more. Subscribe before unsubscribing, so that no message
 * is missed in between. */
bool topics_change(struct topics *topics, void *socket, const struct transport_topics *wanted)
{
    bool done = socket == NULL;

    if (wanted->count > topics->count_max)
        topics->count_max = wanted->count;
    topics->spent +=
        count_lacking(wanted, &topics->wanted) + count_lacking(&topics->wanted, wanted);
    if (!done && topics->spent + (topics->count_max - wanted->count) <= SPENT_MAX)
        done = tell(socket, ZMQ_SUBSCRIBE, wanted, &topics->wanted) &&
               tell(socket, ZMQ_UNSUBSCRIBE, &topics->wanted, wanted);
    topics->wanted = *wanted;
    return done;
}
