/* SPDX-License-Identifier: MPL-2.0 */
/* dial.h - one socket that dials, and the monitor that tells how it fares. */
#ifndef CHAPTERD_TRANSPORT_DIAL_H
#define CHAPTERD_TRANSPORT_DIAL_H

#include "daemon/io/transport.h"
#include "daemon/io/transport/reach.h"
#include "daemon/io/transport/topics.h"

struct dial {
    int type; /* ZMQ_DEALER or ZMQ_SUB */
    uint16_t port;
    struct topics *topics; /* of a SUB */
    void *socket;          /* NULL while pausing */
    void *monitor;         /* PAIR */
    struct reach *search;  /* for an address that takes connections */
    bool connected;        /* there is a TCP connection */
    bool up;               /* the handshake succeeded */
    bool refused;          /* the last attempt was */
    bool ended;            /* the connection did, but something is still to be received */
    bool lost_address;     /* search before the next attempt */
    int64_t opened_ms;
    int64_t connected_ms;
    int64_t pause_ms;
    int64_t redial_at_ms;
    unsigned strange; /* handshakes in a row that came to nothing */
    enum trouble trouble;
    char trouble_at[NUMERIC_SIZE]; /* the address that it is about */
};

enum status dial_open(struct transport *transport, struct dial *dial,
                      const uint8_t key[KEY_SIZE], const char *address) MUST_CHECK;
void dial_close(struct transport *transport, struct dial *dial, int linger_ms);
void dial_pause(struct dial *dial, int64_t pause_ms_min, int64_t pause_ms_max);
/* Reads one event of its monitor; false if there is none. */
bool dial_next_event(struct dial *dial, unsigned *out_event);
bool dial_has_messages(const struct dial *dial);
/* After an event that ended an attempt or a connection: closes, says why, and plans the next.
 * address is where it was dialled. */
void dial_failed(struct transport *transport, struct dial *dial, unsigned event,
                 const char *address);

#define DIAL_REFUSED_PAUSE_MS 1000
#define DIAL_REFUSED_PAUSE_MS_MAX 30000
/* A peer that restarts at once is found within a tenth of a second; one that is away costs a
 * packet every 2 s. */
#define DIAL_AWAY_PAUSE_MS 50
#define DIAL_AWAY_PAUSE_MS_MAX 2000

#endif
