/* SPDX-License-Identifier: MPL-2.0 */
/* watchdog.h - Notice that a dialled link is dead, as soon as its use requires.
 *
 * This module chooses the keep-alives of the link's connections (keepalive.h), and watches for
 * a peer that sends nothing although its machine answers. dialled.c calls it. */
#ifndef CHAPTERD_TRANSPORT_WATCHDOG_H
#define CHAPTERD_TRANSPORT_WATCHDOG_H

#include "daemon/io/transport/dial.h"

struct watchdog {
    const struct dial *dealer;
    const struct dial *sub;
    int64_t silence_ms;        /* see transport_expect() */
    int64_t heard_ms;          /* silence counts from this time at the earliest */
    int64_t transfer_until_ms; /* when the DEALER's transfer counts as over; 0: none */
    int64_t look_at_ms;        /* when to look at the transfer again */
    uint64_t acknowledged;     /* the DEALER's bytes at the last look */
    bool sending;              /* at the last look, data had yet to be acknowledged */
    bool stalled;              /* that data has gone unanswered for too long */
};
void watchdog_expect(struct watchdog *watchdog, int64_t silence_ms, int64_t now_ms);
/* Note that one of the link's sockets has a new TCP connection. */
void watchdog_connected(struct watchdog *watchdog, const struct dial *dial, int64_t now_ms);
/* Note that the DEALER has sent or received a message of that size. */
void watchdog_carried(struct watchdog *watchdog, size_t size);
/* Check whether both connections have been silent for too long, or a transfer has stalled. A
 * SUB alone may be silent for days, so only its keep-alives show that it has died. */
bool watchdog_is_silent(struct transport *transport, struct watchdog *watchdog, int64_t now_ms);
/* Follow a transfer. Return when to call this and watchdog_is_silent() again, or INT64_MAX. */
int64_t watchdog_timer(struct watchdog *watchdog, int64_t now_ms);

#endif
