/* SPDX-License-Identifier: MPL-2.0 */
/* dial.h - Keep one outgoing ZeroMQ socket connected, and back off after failures.
 *
 * dialled.c uses two of these for each peer, a DEALER and a SUB. A libzmq monitor reports the
 * progress of the connection, from which this module works out why an attempt failed. */
#ifndef CHAPTERD_TRANSPORT_DIAL_H
#define CHAPTERD_TRANSPORT_DIAL_H

#include "daemon/io/transport.h"
#include "daemon/io/transport/connection.h"
#include "daemon/io/transport/reach.h"
#include "daemon/io/transport/topics.h"

struct dial {
    int type; /* ZMQ_DEALER or ZMQ_SUB */
    uint16_t port;
    struct topics *topics;        /* for a SUB */
    void *socket;                 /* NULL while waiting to reconnect */
    void *monitor;                /* PAIR */
    struct reach *search;         /* the running search for a reachable address */
    bool connected;               /* there is a TCP connection */
    bool up;                      /* the handshake succeeded */
    bool refused;                 /* the peer rejected the last handshake */
    bool ended;                   /* the connection closed, but messages remain to be read */
    bool lost_address;            /* search for an address before the next attempt */
    struct connection connection; /* while `connected` */
    int64_t opened_ms;
    int64_t connected_ms;
    int64_t pause_ms;
    int64_t redial_at_ms;
    unsigned strange; /* consecutive handshakes that failed without a reason */
    enum trouble trouble;
    char trouble_at[NUMERIC_SIZE]; /* the address that `trouble` refers to */
};

enum status dial_open(struct transport *transport, struct dial *dial,
                      const uint8_t key[KEY_SIZE], const char *address) MUST_CHECK;
void dial_close(struct transport *transport, struct dial *dial, int linger_ms);
void dial_pause(struct dial *dial, int64_t pause_ms_min, int64_t pause_ms_max);
/* Read one event from the monitor. Return false if there is none. */
bool dial_next_event(struct dial *dial, unsigned *out_event);
bool dial_has_messages(const struct dial *dial);
/* Handle an event that ended an attempt or a connection. Close the socket, record the reason
 * and schedule the next attempt. `address` is the address that was dialled. */
void dial_failed(struct transport *transport, struct dial *dial, unsigned event,
                 const char *address);

#define DIAL_REFUSED_PAUSE_MS 1000
#define DIAL_REFUSED_PAUSE_MS_MAX 30000
/* With these delays, a peer that restarts at once is found within 0.1 s, and an offline peer
 * costs one packet every 2 s. */
#define DIAL_AWAY_PAUSE_MS 50
#define DIAL_AWAY_PAUSE_MS_MAX 2000

#endif
