/* SPDX-License-Identifier: MPL-2.0 */
/* dialled.h - links that this node dials. */
#ifndef CHAPTERD_TRANSPORT_DIALLED_H
#define CHAPTERD_TRANSPORT_DIALLED_H

#include "daemon/io/transport/dial.h"

/* What was last told of one of its sockets. */
struct told {
    enum trouble trouble;
    char at[NUMERIC_SIZE];
};
struct dialled {
    transport_link link;
    uint8_t key[KEY_SIZE];
    char host[ADDRESS_SIZE];
    char address[NUMERIC_SIZE]; /* of host, where both sockets dial; "": none is found yet */
    unsigned turn;              /* how many addresses of the host are passed over */
    struct dial dealer;
    struct dial sub;
    struct topics topics;
    int64_t grace_at_ms; /* from here on the link is up without the SUB, too */
    int64_t lost_ms;     /* when the DEALER last lost a connection that stood */
    bool up;             /* as judged from both sockets */
    bool up_told;        /* what transport_receive last said of it */
    bool bounced;        /* it went down since then, even if it is up again */
    bool denied;         /* to be told */
    struct told told[2]; /* enum transport_port */
};
enum status dialled_open(struct transport *transport, const uint8_t key[KEY_SIZE],
                         const char *host, uint16_t port, transport_link *out_link) MUST_CHECK;
struct dialled *dialled_find(struct transport *transport, transport_link link);
/* What is unsent may still go out for linger_ms. */
void dialled_close(struct transport *transport, struct dialled *dialled, int linger_ms);
/* Ends the links to that key, and dials them anew after a pause. */
void dialled_pause(struct transport *transport, const uint8_t key[KEY_SIZE], int64_t pause_ms);
/* Reads the monitor of one of its sockets. */
void dialled_watch(struct transport *transport, struct dialled *dialled, struct dial *dial);
/* Redials what is due; returns when to be called again at the latest, INT64_MAX for never. */
int64_t dialled_timers(struct transport *transport, int64_t now_ms);
/* Fills kind, link and key of a pending UP, DOWN, DENIED or TROUBLE. */
bool dialled_tell(struct transport *transport, struct transport_message *out);
bool dialled_has_news(const struct transport *transport);

#endif
