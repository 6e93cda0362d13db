/* SPDX-License-Identifier: MPL-2.0 */
/* peers.h - Track which peer is behind each incoming connection.
 *
 * A table maps each routing id of a ZeroMQ ROUTER socket to a connection handle (link.h) and an
 * authenticated key. receive.c adds an entry when a new routing id appears, and send.c looks it
 * up to reply. */
#ifndef CHAPTERD_TRANSPORT_PEERS_H
#define CHAPTERD_TRANSPORT_PEERS_H

#include "daemon/io/transport/connection.h"
#include "daemon/io/transport/link.h"
#include "daemon/io/transport/queue.h"

#define ROUTING_ID_SIZE_MAX 255
#define PEER_BUCKETS 1024

struct peer {
    transport_link link; /* 0 if the slot is free */
    struct connection connection;
    struct queue *queue;
    uint64_t used; /* peers.used at its last use; the lowest is evicted first */
    uint16_t next; /* index + 1 of the next entry in the bucket */
    bool replaced; /* its key has connected again since its last message */
    uint8_t routing_id_size;
    uint8_t routing_id[ROUTING_ID_SIZE_MAX];
    uint8_t key[KEY_SIZE];
};
struct peers {
    uint64_t used;
    size_t high;       /* the number of slots that have ever been used */
    uint16_t free_top; /* index + 1 of the first slot in the free list */
    uint16_t bucket[PEER_BUCKETS];
    struct peer peer[LINKS_MAX];
};
/* Find or add the peer with that routing id and key. A new peer gets a handle from *serial. If
 * the id is known with another key, the old entry is removed. */
struct peer *peers_meet(struct peers *peers, struct slice routing_id,
                        const uint8_t key[KEY_SIZE], uint64_t *serial, bool *out_new);
struct peer *peers_find(struct peers *peers, transport_link link); /* NULL if it is gone */
/* Return the bytes in the send queues of all connections of a key. */
size_t peers_queued(const struct peers *peers, const uint8_t key[KEY_SIZE]);
void peers_forget(struct peers *peers, struct peer *peer);
void peers_forget_all(struct peers *peers);
/* Close the least recently used connection of the newest peer's key, if that key has more than
 * CONNECTIONS_OF_KEY_MAX. One that has closed goes first. If the table is full, also free the
 * slots of dead connections. */
void peers_end_surplus(struct transport *transport, const struct peer *newest);
/* Close all connections of a key. */
void peers_end_key(struct transport *transport, const uint8_t key[KEY_SIZE]);

#endif
