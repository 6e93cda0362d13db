/* SPDX-License-Identifier: MPL-2.0 */
/* backoff.h - Decide how long a socket waits before it dials again.
 *
 * Every attempt costs bytes on a metered line, and every pause delays a peer's return. So the
 * pause grows with the length of the outage. dial.c calls this after each failure. Nothing here
 * reads a clock. */
#ifndef CHAPTERD_TRANSPORT_BACKOFF_H
#define CHAPTERD_TRANSPORT_BACKOFF_H

#include <stdbool.h>
#include <stdint.h>

/* How far an attempt got. The further it got, the more bytes it cost. */
enum backoff_cause {
    BACKOFF_OFFLINE,   /* this machine has no route */
    BACKOFF_AWAY,      /* no TCP connection */
    BACKOFF_HANDSHAKE, /* a failed handshake or a lost connection */
    BACKOFF_REFUSED,   /* the peer rejected this node's key */
    BACKOFF_FORBIDDEN  /* a proxy's rules forbid the connection, probably always */
};
enum backoff_need {
    BACKOFF_NEEDED,
    BACKOFF_SECOND_PORT, /* the link works without this connection */
    BACKOFF_SPARE        /* the link is not needed at present */
};
/* A zeroed struct has seen no failure. */
struct backoff {
    int64_t pause_ms; /* the last pause */
    int64_t since_ms; /* the first failure; valid if pause_ms is not 0 */
};
/* Note a failure, and return the pause before the next attempt. */
int64_t backoff_failed(struct backoff *backoff, enum backoff_cause cause,
                       enum backoff_need need, int64_t now_ms);
/* Note the end of a connection that worked for lasted_ms. Call backoff_failed() afterward. */
void backoff_worked(struct backoff *backoff, enum backoff_need need, int64_t lasted_ms);

#endif
