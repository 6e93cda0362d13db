/* SPDX-License-Identifier: MPL-2.0 */
/* guard.c - Disconnect peers that open too many connections, flood XPUB with subscriptions, or
 * are banned by the node. */
#include "daemon/io/transport/guard.h"

#include "daemon/io/transport/accept_limit.h"
#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/topics.h"

#include <czmq.h>
#include <string.h>

#define SUBSCRIPTIONS_AT_ONCE 256 /* read before the other sockets are served */
#define FLOOD_PAUSE_MS 60000
#define LAG_CHECK_BYTES (QUEUE_BYTES_MAX / 8)
#define NOBODY UINT16_MAX

/* --- subscribers -------------------------------------------------------------------------- */

static void forget(struct subscriber *subscriber)
{
    memset(subscriber, 0, sizeof *subscriber);
}

static void end(struct transport *transport, struct subscriber *subscriber)
{
    connection_end(transport, &subscriber->connection);
    forget(subscriber);
}

static bool goes_first(const struct subscriber *a, const struct subscriber *b)
{
    return a->replaced != b->replaced ? a->replaced : a->since < b->since;
}

/* Find a free slot. If there is none, free those of closed connections, or else that of the
 * connection most likely to be dead. */
static struct subscriber *free_slot(struct transport *transport)
{
    struct subscriber *all = transport->guard.subscriber;
    struct subscriber *free = NULL;
    struct subscriber *first = all;

    for (size_t i = 0; i < LINKS_MAX; i++)
        if (all[i].since == 0)
            return &all[i];
    for (size_t i = 0; i < LINKS_MAX; i++) {
        if (!connection_is_open(&all[i].connection))
            forget(free = &all[i]);
        else if (goes_first(&all[i], first))
            first = &all[i];
    }
    if (free == NULL)
        end(transport, free = first);
    return free;
}

static struct subscriber *meet(struct transport *transport, const uint8_t key[KEY_SIZE],
                               const struct connection *connection)
{
    struct guard *guard = &transport->guard;
    uint16_t *place = &guard->place_of_fd[connection->fd % DESCRIPTORS_MAX];
    struct subscriber *subscriber = &guard->subscriber[*place];

    if (subscriber->since != 0 && subscriber->connection.fd == connection->fd) {
        if (connection_is_same(&subscriber->connection, connection) &&
            memcmp(subscriber->key, key, KEY_SIZE) == 0)
            return subscriber;
        forget(subscriber); /* its descriptor has been reused */
    }
    subscriber = free_slot(transport);
    *place = (uint16_t)(subscriber - guard->subscriber);
    memset(&guard->interest[*place], 0, sizeof guard->interest[*place]);
    if (*place >= guard->subscribers_high)
        guard->subscribers_high = (size_t)*place + 1;
    subscriber->since = ++guard->subscribers_met;
    subscriber->connection = *connection;
    memcpy(subscriber->key, key, KEY_SIZE);
    accept_limit_trust(transport, connection);
    return subscriber;
}

/* If a key has too many connections, close the oldest, which is the most likely to be dead. */
static void end_surplus(struct transport *transport, const struct subscriber *newest)
{
    struct subscriber *oldest = NULL;
    size_t count = 1;

    for (size_t i = 0; i < transport->guard.subscribers_high; i++) {
        struct subscriber *subscriber = &transport->guard.subscriber[i];

        if (subscriber->since == 0 || subscriber == newest ||
            memcmp(subscriber->key, newest->key, KEY_SIZE) != 0)
            continue;
        if (!connection_is_open(&subscriber->connection)) {
            forget(subscriber);
            continue;
        }
        count++;
        subscriber->replaced = true;
        if (oldest == NULL || subscriber->since < oldest->since)
            oldest = subscriber;
    }
    if (count > CONNECTIONS_OF_KEY_MAX)
        end(transport, oldest);
}

/* Each byte of a topic costs XPUB about 60 bytes of memory. Treat far more subscriptions than
 * there are origins, or a topic longer than a chapter code, as an attack. */
static void take_subscription(struct transport *transport, zmq_msg_t *frame)
{
    const struct connection connection = connection_of(frame);
    struct subscriber *subscriber;
    uint8_t key[KEY_SIZE];

    if (connection.fd < 0 || !connection_key(frame, key))
        return; /* a closed connection's subscriptions are being canceled */
    subscriber = meet(transport, key, &connection);
    interest_note(&transport->guard.interest[subscriber - transport->guard.subscriber],
                  slice_of(zmq_msg_data(frame), zmq_msg_size(frame)));
    memset(transport->guard.wanted_by, 0, sizeof transport->guard.wanted_by);
    if (subscriber->subscriptions == 0)
        end_surplus(transport, subscriber);
    if (++subscriber->subscriptions <= SUBSCRIPTIONS_MAX &&
        zmq_msg_size(frame) <= 1 + CODE_SIZE)
        return;
    memcpy(transport->guard.flood_key, key, KEY_SIZE);
    transport->guard.flood = true;
    transport_cut(transport, key, FLOOD_PAUSE_MS);
}

void guard_subscriptions(struct transport *transport)
{
    zmq_msg_t frame;

    zmq_msg_init(&frame);
    for (int i = 0; i < SUBSCRIPTIONS_AT_ONCE && transport->xpub != NULL; i++) {
        socket_pause_io();
        const int size = socket_receive(transport->xpub, &frame);

        socket_resume_io();
        if (size < 0)
            break;
        take_subscription(transport, &frame);
    }
    zmq_msg_close(&frame);
}

static bool wants(const struct guard *guard, size_t place, size_t bucket)
{
    return guard->subscriber[place].since != 0 &&
           interest_covers(&guard->interest[place], bucket) &&
           connection_is_open(&guard->subscriber[place].connection);
}

/* Search the subscribers only if the last answer no longer holds. */
bool transport_has_subscriber(struct transport *transport, const char *topic)
{
    struct guard *guard = &transport->guard;
    const size_t bucket = interest_bucket(topic);
    uint16_t *by = &guard->wanted_by[bucket];

    if (*by == NOBODY)
        return false;
    if (*by != 0 && wants(guard, (size_t)*by - 1, bucket))
        return true;
    *by = NOBODY;
    for (size_t i = 0; i < guard->subscribers_high && *by == NOBODY; i++)
        if (wants(guard, i, bucket))
            *by = (uint16_t)(i + 1);
    return *by != NOBODY;
}

/* libzmq does not say whose queue is long. So estimate each subscriber's lag as the bytes that
 * were published, but not taken, since it was last seen with nothing to take. */
void guard_published(struct transport *transport, size_t size)
{
    struct guard *guard = &transport->guard;
    const size_t queued = queue_bytes(guard->published);

    guard->published_bytes += size;
    if (guard->published_bytes < LAG_CHECK_BYTES)
        return;
    for (size_t i = 0; i < guard->subscribers_high; i++) {
        struct subscriber *subscriber = &guard->subscriber[i];
        struct connection_state state;

        if (subscriber->since == 0 || !connection_state(&subscriber->connection, &state))
            continue;
        subscriber->due += guard->published_bytes;
        if (state.traffic.unsent == 0)
            subscriber->due = state.traffic.acknowledged;
        if (queued > QUEUE_BYTES_MAX &&
            subscriber->due > state.traffic.acknowledged + QUEUE_BYTES_MAX / 2)
            end(transport, subscriber);
    }
    guard->published_bytes = 0;
}

void guard_forget_all(struct transport *transport)
{
    memset(transport->guard.subscriber, 0, sizeof transport->guard.subscriber);
    queue_forget(&transport->guard.published);
}

/* --- disconnecting a key ------------------------------------------------------------------ */

void transport_cut(struct transport *transport, const uint8_t key[KEY_SIZE], int64_t pause_ms)
{
    bans_add(&transport->bans, key, pause_ms);
    for (size_t i = 0; i < LINKS_MAX; i++) {
        struct subscriber *subscriber = &transport->guard.subscriber[i];

        if (subscriber->since != 0 && memcmp(subscriber->key, key, KEY_SIZE) == 0)
            end(transport, subscriber);
    }
    peers_end_key(transport, key);
    dialled_pause(transport, key, pause_ms);
}
