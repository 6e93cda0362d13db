/* SPDX-License-Identifier: MPL-2.0 */
/* dial.h - Keep one outgoing ZeroMQ socket connected, and back off after failures.
 *
 * dialled.c uses two of these for each peer, a DEALER and a SUB. A libzmq monitor reports the
 * progress of the connection, from which this module works out why an attempt failed. */
#ifndef CHAPTERD_TRANSPORT_DIAL_H
#define CHAPTERD_TRANSPORT_DIAL_H

#include "daemon/io/transport.h"
#include "daemon/io/transport/backoff.h"
#include "daemon/io/transport/connection.h"
#include "daemon/io/transport/queue.h"
#include "daemon/io/transport/reach.h"
#include "daemon/io/transport/topics.h"
#include "daemon/io/transport/tunnel.h"

struct dial {
    int type; /* ZMQ_DEALER or ZMQ_SUB */
    uint16_t port;
    struct topics *topics; /* for a SUB */
    void *socket;          /* NULL while waiting to reconnect */
    void *monitor;         /* PAIR */
    struct queue *queue;   /* for a DEALER */
    struct reach *search;  /* the running search for a reachable address */
    bool connected;        /* there is a TCP connection */
    bool up;               /* the handshake succeeded */
    bool refused;          /* the peer rejected the last handshake */
    bool ended;            /* the connection closed, but messages remain to be read */
    bool lost_address;     /* search for an address before the next attempt */
    bool patient;          /* the line may be slow, so allow DIAL_PATIENT_MS to connect */
    struct connection connection; /* while `connected` */
    struct tunnel tunnel;         /* the connection through a proxy that `socket` is to use */
    int64_t opened_ms;
    int64_t connected_ms;
    int64_t look_at_ms; /* when to look at the handshake again */
    enum backoff_need need;
    struct backoff backoff;
    int64_t redial_at_ms;
    unsigned strange; /* consecutive handshakes that failed without a reason */
    enum trouble trouble;
    char trouble_at[NUMERIC_SIZE]; /* the address that `trouble` refers to */
};

enum status dial_open(struct transport *transport, struct dial *dial,
                      const uint8_t key[KEY_SIZE], const char *address) MUST_CHECK;
void dial_close(struct transport *transport, struct dial *dial, int linger_ms);
/* Schedule the next attempt after a failure. */
void dial_pause(struct dial *dial, enum backoff_cause cause);
/* Forget earlier failures, and make the next attempt due. */
void dial_hurry(struct dial *dial, int64_t now_ms);
/* Note trouble if a handshake has stalled. Return when to call this again. */
int64_t dial_watch_handshake(struct dial *dial, const char *address, int64_t now_ms);
/* Read one event from the monitor. Return false if there is none. */
bool dial_next_event(struct dial *dial, unsigned *out_event);
bool dial_has_messages(const struct dial *dial);
/* Handle an event that ended an attempt or a connection. Close the socket, record the reason
 * and schedule the next attempt. `address` is the address that was dialled. */
void dial_failed(struct transport *transport, struct dial *dial, unsigned event,
                 const char *address);

/* The first attempt has short timeouts, for a quick diagnosis. After a timeout, attempts are
 * patient. */
#define DIAL_PATIENT_MS 20000
/* A peer is mute if it does not answer within DIAL_MUTE_MS plus this many round trips. */
#define DIAL_MUTE_MS 4000
#define DIAL_MUTE_ROUND_TRIPS 8

#endif
