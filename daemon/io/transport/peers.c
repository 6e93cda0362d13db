/* SPDX-License-Identifier: MPL-2.0 */
/* peers.c - Keep a hash table of routing ids, for the ROUTER's peers.
 *
 * When the table is full, the least recently used entry is evicted. */
#include "daemon/io/transport/peers.h"

#include "daemon/io/transport/state.h"
#include "proto/base/fnv.h"

#include <string.h>

/* The ids that libzmq generates are a zero byte and a counter. A peer can choose a colliding
 * id, but a lookup still visits at most LINKS_MAX entries. */
static uint16_t *bucket_of(struct peers *peers, const uint8_t *routing_id, size_t size)
{
    return &peers->bucket[fnv_fold(fnv_add(FNV_START, routing_id, size)) % PEER_BUCKETS];
}

static struct peer *longest_unused(struct peers *peers)
{
    struct peer *oldest = &peers->peer[0];

    for (size_t i = 1; i < LINKS_MAX; i++)
        if (peers->peer[i].used < oldest->used)
            oldest = &peers->peer[i];
    return oldest;
}

static struct peer *take_slot(struct peers *peers)
{
    struct peer *peer;

    if (peers->free_top == 0 && peers->high == LINKS_MAX)
        peers_forget(peers, longest_unused(peers));
    if (peers->free_top == 0)
        return &peers->peer[peers->high++];
    peer = &peers->peer[peers->free_top - 1];
    peers->free_top = peer->next;
    return peer;
}

struct peer *peers_meet(struct peers *peers, struct slice routing_id,
                        const uint8_t key[KEY_SIZE], uint64_t *serial, bool *out_new)
{
    uint16_t *bucket = bucket_of(peers, routing_id.data, routing_id.size);
    struct peer *peer;

    ASSERT(routing_id.size <= ROUTING_ID_SIZE_MAX);
    *out_new = false;
    for (uint16_t at = *bucket; at != 0; at = peer->next) {
        peer = &peers->peer[at - 1];
        if (peer->routing_id_size != routing_id.size ||
            memcmp(peer->routing_id, routing_id.data, routing_id.size) != 0)
            continue;
        if (memcmp(peer->key, key, KEY_SIZE) == 0) {
            peer->used = ++peers->used;
            peer->replaced = false;
            return peer;
        }
        peers_forget(peers, peer);
        break;
    }
    *out_new = true;
    peer = take_slot(peers);
    peer->connection = (struct connection){ .fd = -1 };
    peer->replaced = false;
    peer->link = link_new(serial, (size_t)(peer - peers->peer), LINK_PEER);
    peer->used = ++peers->used;
    peer->routing_id_size = (uint8_t)routing_id.size;
    memcpy(peer->routing_id, routing_id.data, routing_id.size);
    memcpy(peer->key, key, KEY_SIZE);
    peer->next = *bucket;
    *bucket = (uint16_t)(peer - peers->peer + 1);
    return peer;
}

struct peer *peers_find(struct peers *peers, transport_link link)
{
    const size_t slot = link_slot_of(link);

    return slot < LINKS_MAX && link != 0 && peers->peer[slot].link == link ? &peers->peer[slot]
                                                                           : NULL;
}

size_t peers_queued(const struct peers *peers, const uint8_t key[KEY_SIZE])
{
    size_t bytes = 0;

    for (size_t i = 0; i < peers->high; i++)
        if (peers->peer[i].link != 0 && memcmp(peers->peer[i].key, key, KEY_SIZE) == 0)
            bytes += queue_bytes(peers->peer[i].queue);
    return bytes;
}

void peers_forget(struct peers *peers, struct peer *peer)
{
    const uint16_t place = (uint16_t)(peer - peers->peer + 1);
    uint16_t *at = bucket_of(peers, peer->routing_id, peer->routing_id_size);

    while (*at != place) {
        ASSERT(*at != 0);
        at = &peers->peer[*at - 1].next;
    }
    *at = peer->next;
    queue_forget(&peer->queue);
    peer->link = 0;
    peer->next = peers->free_top;
    peers->free_top = place;
}

static void end(struct transport *transport, struct peer *peer)
{
    connection_end(transport, &peer->connection);
    peers_forget(&transport->peers, peer);
}

/* Make room before the table is full, so that no peer's only connection has to go. */
static void end_leftovers(struct transport *transport)
{
    struct peers *peers = &transport->peers;
    struct peer *oldest = NULL;

    for (size_t i = 0; i < LINKS_MAX; i++)
        if (peers->peer[i].connection.port != 0 &&
            !connection_is_open(&peers->peer[i].connection))
            peers_forget(peers, &peers->peer[i]);
    for (size_t i = 0; i < LINKS_MAX && peers->free_top == 0; i++)
        if (peers->peer[i].replaced && (oldest == NULL || peers->peer[i].used < oldest->used))
            oldest = &peers->peer[i];
    if (oldest != NULL)
        end(transport, oldest);
}

void peers_end_surplus(struct transport *transport, const struct peer *newest)
{
    struct peers *peers = &transport->peers;
    struct peer *oldest = NULL;
    size_t count = 1;

    for (size_t i = 0; i < peers->high; i++) {
        struct peer *peer = &peers->peer[i];

        if (peer->link == 0 || peer == newest || memcmp(peer->key, newest->key, KEY_SIZE) != 0)
            continue;
        count++;
        peer->replaced = true;
        if (!connection_is_open(&peer->connection))
            peer->used = 0;
        if (oldest == NULL || peer->used < oldest->used)
            oldest = peer;
    }
    if (count > CONNECTIONS_OF_KEY_MAX)
        end(transport, oldest);
    if (peers->free_top == 0 && peers->high == LINKS_MAX)
        end_leftovers(transport);
}

void peers_end_key(struct transport *transport, const uint8_t key[KEY_SIZE])
{
    struct peers *peers = &transport->peers;

    for (size_t i = 0; i < peers->high; i++) {
        struct peer *peer = &peers->peer[i];

        if (peer->link != 0 && memcmp(peer->key, key, KEY_SIZE) == 0)
            end(transport, peer);
    }
}

void peers_forget_all(struct peers *peers)
{
    for (size_t i = 0; i < peers->high; i++)
        if (peers->peer[i].link != 0)
            peers_forget(peers, &peers->peer[i]);
}
