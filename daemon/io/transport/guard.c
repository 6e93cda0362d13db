/* SPDX-License-Identifier: MPL-2.0 */
/* guard.c - Disconnect peers that open too many connections, flood XPUB with subscriptions, or
 * are banned by the node. */
#include "daemon/io/transport/guard.h"

#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/topics.h"

#include <czmq.h>
#include <string.h>

#define SUBSCRIPTIONS_AT_ONCE 256 /* read before the other sockets are served */
#define FLOOD_PAUSE_MS 60000

/* --- banned keys -------------------------------------------------------------------------- */

static struct pause *pause_of(struct transport *transport, const uint8_t key[KEY_SIZE])
{
    for (size_t i = 0; i < PAUSES_MAX; i++)
        if (memcmp(transport->guard.pause[i].key, key, KEY_SIZE) == 0)
            return &transport->guard.pause[i];
    return NULL;
}

bool guard_admits(struct transport *transport, const uint8_t key[KEY_SIZE])
{
    const struct pause *pause = pause_of(transport, key);

    return pause == NULL || zclock_mono() >= pause->until_ms;
}

static void pause_key(struct transport *transport, const uint8_t key[KEY_SIZE],
                      int64_t pause_ms)
{
    struct pause *pause = pause_of(transport, key);

    for (size_t i = 0; i < PAUSES_MAX && pause == NULL; i++)
        if (transport->guard.pause[i].until_ms <= zclock_mono())
            pause = &transport->guard.pause[i];
    if (pause == NULL)
        pause = &transport->guard.pause[transport->guard.pause_next++ % PAUSES_MAX];
    memcpy(pause->key, key, KEY_SIZE);
    pause->until_ms = zclock_mono() + pause_ms;
}

/* --- subscribers -------------------------------------------------------------------------- */

static void forget(struct subscriber *subscriber)
{
    memset(subscriber, 0, sizeof *subscriber);
}

static struct subscriber *meet(struct transport *transport, const uint8_t key[KEY_SIZE],
                               const struct connection *connection)
{
    struct subscriber *free = NULL;
    struct subscriber *oldest = &transport->guard.subscriber[0];
    size_t place;

    for (size_t i = 0; i < LINKS_MAX; i++) {
        struct subscriber *subscriber = &transport->guard.subscriber[i];

        if (subscriber->since != 0 && subscriber->connection.fd == connection->fd) {
            if (subscriber->connection.port == connection->port &&
                memcmp(subscriber->key, key, KEY_SIZE) == 0)
                return subscriber;
            forget(subscriber); /* its descriptor has been reused */
        }
        if (subscriber->since == 0 && free == NULL)
            free = subscriber;
        if (subscriber->since < oldest->since)
            oldest = subscriber;
    }
    if (free == NULL) {
        connection_end(transport, &oldest->connection);
        free = oldest;
    }
    forget(free);
    place = (size_t)(free - transport->guard.subscriber);
    memset(&transport->guard.interest[place], 0, sizeof transport->guard.interest[place]);
    if (place >= transport->guard.subscribers_high)
        transport->guard.subscribers_high = place + 1;
    free->since = ++transport->guard.subscribers_met;
    free->connection = *connection;
    memcpy(free->key, key, KEY_SIZE);
    return free;
}

/* If a key has too many connections, close the oldest, which is the most likely to be dead. */
static void end_surplus(struct transport *transport, const uint8_t key[KEY_SIZE])
{
    struct subscriber *oldest = NULL;
    size_t count = 0;

    for (size_t i = 0; i < LINKS_MAX; i++) {
        struct subscriber *subscriber = &transport->guard.subscriber[i];

        if (subscriber->since == 0 || memcmp(subscriber->key, key, KEY_SIZE) != 0)
            continue;
        count++;
        if (oldest == NULL || subscriber->since < oldest->since)
            oldest = subscriber;
    }
    if (count <= CONNECTIONS_OF_KEY_MAX)
        return;
    connection_end(transport, &oldest->connection);
    forget(oldest);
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
    if (subscriber->subscriptions == 0)
        end_surplus(transport, key);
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
        if (socket_receive(transport->xpub, &frame) < 0)
            break;
        take_subscription(transport, &frame);
    }
    zmq_msg_close(&frame);
}

bool transport_has_subscriber(struct transport *transport, const char *topic)
{
    const struct guard *guard = &transport->guard;

    for (size_t i = 0; i < guard->subscribers_high; i++)
        if (guard->subscriber[i].since != 0 && interest_covers(&guard->interest[i], topic) &&
            connection_is_open(&guard->subscriber[i].connection))
            return true;
    return false;
}

void guard_forget_all(struct transport *transport)
{
    memset(transport->guard.subscriber, 0, sizeof transport->guard.subscriber);
}

/* --- disconnecting a key ------------------------------------------------------------------ */

void transport_cut(struct transport *transport, const uint8_t key[KEY_SIZE], int64_t pause_ms)
{
    pause_key(transport, key, pause_ms);
    for (size_t i = 0; i < LINKS_MAX; i++) {
        struct subscriber *subscriber = &transport->guard.subscriber[i];

        if (subscriber->since == 0 || memcmp(subscriber->key, key, KEY_SIZE) != 0)
            continue;
        connection_end(transport, &subscriber->connection);
        forget(subscriber);
    }
    peers_end_key(transport, key);
    dialled_pause(transport, key, pause_ms);
}
