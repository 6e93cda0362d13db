/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - Define the state of an open transport, which the files in io/transport/ share.
 *
 * These are the files' layers, lowest first:
 *
 *   1. link, status, bans, socket, backoff, queue
 *   2. connection, keepalive, accept_limit
 *   3. peers, dialled, watchdog, guard, zap, listen, control
 *   4. poll_set
 *   5. open, receive, send */
#ifndef CHAPTERD_TRANSPORT_STATE_H
#define CHAPTERD_TRANSPORT_STATE_H

#include "daemon/io/transport/bans.h"
#include "daemon/io/transport/dialled.h"
#include "daemon/io/transport/guard.h"
#include "daemon/io/transport/peers.h"
#include "daemon/io/transport/poll_set.h"

struct transport {
    void *context;
    transport_admit *admit;
    void *admit_context;
    uint8_t curve_public[KEY_SIZE];
    uint8_t curve_secret[KEY_SIZE];
    char *listen_host; /* NULL if the node does not listen */
    uint16_t listen_port;
    int64_t listen_again_ms; /* when to retry a failed bind; 0 if none failed */
    void *zap;
    void *router;
    void *xpub;
    void *accepted[2];       /* the monitors of both, indexed by enum transport_port */
    struct control *control; /* NULL if there is no control socket */
    uint64_t serial;         /* for link handles and monitor names */
    struct peers peers;
    struct guard guard;
    struct bans bans;
    struct accept_limit *accept_limit; /* NULL if the node does not listen */
    struct dialled *dialled[LINKS_MAX];
    size_t dialled_count;
    struct poll_set poll_set;
    bool poll_set_old; /* sockets were opened or closed, so rebuild `poll_set` */
    zmq_msg_t held;    /* holds the data of the last message received */
    struct transport_counters counters;
};

#endif
