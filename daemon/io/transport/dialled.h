/* SPDX-License-Identifier: MPL-2.0 */
/* dialled.h - Maintain the connections that this node opens to its peers (dialled links).
 *
 * Each link has a DEALER socket for direct messages and a SUB socket for broadcasts, both
 * connected to the same host. poll_set.c runs the timers that reconnect them. receive.c reports
 * changes in a link's state to the node. */
#ifndef CHAPTERD_TRANSPORT_DIALLED_H
#define CHAPTERD_TRANSPORT_DIALLED_H

#include "daemon/io/transport/dial.h"
#include "daemon/io/transport/watchdog.h"

/* The trouble that was last reported for one socket of a link. */
struct told {
    enum trouble trouble;
    char at[NUMERIC_SIZE];
};
struct dialled {
    transport_link link;
    uint8_t key[KEY_SIZE];
    char host[ADDRESS_SIZE];
    /* the host's IP address that both sockets use; "" if none yet */
    char address[NUMERIC_SIZE];
    bool proxied;             /* every attempt needs a new tunnel, and `address` stays empty */
    char proxy[NUMERIC_SIZE]; /* the proxy's address, for reports */
    unsigned turn;            /* how many of the host's addresses to skip */
    struct dial dealer;
    struct dial sub;
    struct topics topics;
    struct watchdog watchdog;
    int64_t grace_at_ms;  /* after this time, the link counts as up even without the SUB */
    int64_t lost_ms;      /* when the DEALER last lost an established connection */
    int64_t lag_ms;       /* how long the DEALER's last handshake took */
    int64_t sub_tried_ms; /* since when the SUB has been trying while the DEALER is up */
    bool one_port;        /* the SUB's trouble is confirmed to be its own */
    bool sub_cut;         /* the proxy closed the SUB's last tunnel early */
    bool up;              /* derived from the state of both sockets */
    bool up_told;         /* the state that transport_receive() last reported */
    bool bounced;         /* the link went down since that report, even if it is up again */
    bool denied;          /* a rejected handshake has yet to be reported */
    struct told told[2];  /* indexed by enum transport_port */
};
enum status dialled_open(struct transport *transport, const uint8_t key[KEY_SIZE],
                         const char *host, uint16_t port, transport_link *out_link) MUST_CHECK;
struct dialled *dialled_find(struct transport *transport, transport_link link);
/* Close and free a link. Unsent messages may still be sent for linger_ms. */
void dialled_close(struct transport *transport, struct dialled *dialled, int linger_ms);
/* Disconnect the links to that key, and reconnect them after pause_ms. */
void dialled_pause(struct transport *transport, const uint8_t key[KEY_SIZE], int64_t pause_ms);
/* Process the monitor events of one of the link's sockets. */
void dialled_watch(struct transport *transport, struct dialled *dialled, struct dial *dial);
/* Start the reconnections that are due. Return the time of the next deadline, or INT64_MAX if
 * there is none. */
int64_t dialled_timers(struct transport *transport, int64_t now_ms);
/* Fill in *out with a pending UP, DOWN, DENIED or TROUBLE report. Return false if there is
 * none. */
bool dialled_tell(struct transport *transport, struct transport_message *out);
bool dialled_has_news(const struct transport *transport);

#endif
