/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - what an open transport is.
 *
 * From the ground up: link, status, socket; connection, peers, dialled, guard; zap, listen,
 * control, shed; sources; open, receive, send. */
#ifndef CHAPTERD_TRANSPORT_STATE_H
#define CHAPTERD_TRANSPORT_STATE_H

#include "daemon/io/transport/dialled.h"
#include "daemon/io/transport/guard.h"
#include "daemon/io/transport/peers.h"
#include "daemon/io/transport/sources.h"

struct transport {
    void *context;
    transport_admit *admit;
    void *admit_context;
    uint8_t curve_public[KEY_SIZE];
    uint8_t curve_secret[KEY_SIZE];
    char *listen_host; /* NULL: dial-only */
    uint16_t listen_port;
    int64_t listen_again_ms; /* to bind again what could not be; 0: all is well */
    void *zap;
    void *router;
    void *xpub;
    void *control;
    char *control_path; /* once it is bound */
    uint64_t serial;    /* of links and of monitors' names */
    struct peers peers;
    struct peers clients;
    struct guard guard;
    struct accept_limit *accept_limit; /* once there was need */
    int64_t accept_limit_at_ms;
    struct dialled *dialled[LINKS_MAX];
    size_t dialled_count;
    struct sources sources;
    bool sources_old; /* sockets came or went */
    zmq_msg_t held;   /* what the last message's data points into */
    struct transport_counters counters;
};

#endif
