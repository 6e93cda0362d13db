/* SPDX-License-Identifier: MPL-2.0 */
/* guard.h - keys that have to wait, and subscribers: what they ask for, and who too much. */
#ifndef CHAPTERD_TRANSPORT_GUARD_H
#define CHAPTERD_TRANSPORT_GUARD_H

#include "daemon/io/transport/connection.h"
#include "daemon/io/transport/interest.h"

#define PAUSES_MAX 64

struct subscriber {
    uint64_t since; /* in the order of coming; 0: free */
    struct connection connection;
    uint8_t key[KEY_SIZE];
    unsigned subscriptions;
};
struct pause {
    uint8_t key[KEY_SIZE];
    int64_t until_ms;
};
struct guard {
    struct subscriber subscriber[LINKS_MAX];
    struct interest interest[LINKS_MAX]; /* of each; apart, so that most is never touched */
    size_t subscribers_high;             /* no place from here on was ever used */
    uint64_t subscribers_met;
    struct pause pause[PAUSES_MAX];
    size_t pause_next;
    uint8_t flood_key[KEY_SIZE];
    bool flood; /* to be told */
};
/* False while the key has to wait. */
bool guard_admits(struct transport *transport, const uint8_t key[KEY_SIZE]);
/* Reads the subscriptions that XPUB got, and ends the connections of a key with too many. */
void guard_subscriptions(struct transport *transport);
void guard_forget_all(struct transport *transport);

#endif
