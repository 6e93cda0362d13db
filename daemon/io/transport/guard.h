/* SPDX-License-Identifier: MPL-2.0 */
/* guard.h - Track subscribers, and temporarily ban peers that misbehave.
 *
 * poll_set.c and send.c call guard_subscriptions() when the XPUB socket may have received
 * subscriptions. A peer that sends too many is disconnected and banned for a minute. */
#ifndef CHAPTERD_TRANSPORT_GUARD_H
#define CHAPTERD_TRANSPORT_GUARD_H

#include "daemon/io/transport/connection.h"
#include "daemon/io/transport/interest.h"
#include "daemon/io/transport/queue.h"

struct subscriber {
    uint64_t since; /* order of arrival; 0 if the slot is free */
    struct connection connection;
    uint8_t key[KEY_SIZE];
    unsigned subscriptions;
    bool replaced; /* its key has connected again */
    uint64_t due;  /* the bytes that it would have acknowledged without any lag */
};
struct guard {
    struct subscriber subscriber[LINKS_MAX];
    /* by subscriber; kept separate so that most of this memory is never touched */
    struct interest interest[LINKS_MAX];
    size_t subscribers_high; /* slots from this index on have never been used */
    uint64_t subscribers_met;
    uint16_t place_of_fd[DESCRIPTORS_MAX]; /* a hint, which must be checked */
    /* By bucket of topics: index + 1 of a subscriber that wanted it, NOBODY, or 0. */
    uint16_t wanted_by[INTEREST_BUCKETS];
    struct queue *published;
    uint64_t published_bytes; /* since the last check for laggards */
    uint8_t flood_key[KEY_SIZE];
    bool flood; /* a flood by flood_key has yet to be reported */
};
/* Read the subscriptions that XPUB has received, and disconnect any key that sent too many. */
void guard_subscriptions(struct transport *transport);
/* Note a published message. If the queues hold more than QUEUE_BYTES_MAX, disconnect the
 * subscribers that lag. They reconnect, and fetch what they have missed. */
void guard_published(struct transport *transport, size_t size);
void guard_forget_all(struct transport *transport);

#endif
