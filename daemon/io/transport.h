/* SPDX-License-Identifier: MPL-2.0 */
/* transport.h - Send and receive messages over ZeroMQ.
 *
 * A node listens on a ROUTER and an XPUB socket, connects to (dials) each peer with a DEALER
 * and a SUB socket, and serves local programs on a control socket. The event loop in node.c
 * waits and receives here. transport/ implements this interface, and the simulator in tests/sim
 * has its own implementation. Nothing here is thread-safe.
 *
 * Every TCP connection is encrypted with CURVE and authorized by our own ZAP handler (RFC 27, a
 * REP socket on inproc://zeromq.zap.01). Authorization fails closed, because
 * ZMQ_ZAP_ENFORCE_DOMAIN is set and read back before any port is bound. A peer is identified by
 * the key from its handshake (the message's User-Id), never by its routing id. */
#ifndef CHAPTERD_TRANSPORT_H
#define CHAPTERD_TRANSPORT_H

#include "chapterd/control.h"
#include "proto/base/mp.h"

struct transport;

enum transport_port { PORT_ROUTER, PORT_XPUB };
/* Decide whether the key may connect to that port. Called for each handshake. */
typedef bool transport_admit(void *context, enum transport_port port,
                             const uint8_t key[KEY_SIZE]);

struct transport_config {
    const char *listen_host;  /* such as "127.0.0.1", "*" or "::"; NULL: do not listen */
    uint16_t listen_port;     /* for ROUTER; XPUB uses the next port */
    const char *control_path; /* the ipc socket, created with mode 0660; NULL: none */
    uint8_t curve_public[KEY_SIZE];
    uint8_t curve_secret[KEY_SIZE];
    transport_admit *admit;
    void *context;
};

/* Open the transport. Return ADDRESS_IN_USE or DENIED if a socket cannot be bound, and
 * TOO_LARGE if the control socket's path is too long. Return UNSUPPORTED if libzmq lacks CURVE
 * or does not enforce the ZAP domain. */
enum status transport_open(const struct transport_config *config,
                           struct transport **out) MUST_CHECK;
void transport_close(struct transport **transport); /* drops unsent messages after 200 ms */

/* A handle for one outgoing connection (DEALER), one peer connected to this node's ROUTER, or
 * one client of the control socket. Handles are never reused within a process. Messages sent to
 * a closed link are dropped. */
typedef uint64_t transport_link;

enum transport_kind {
    TRANSPORT_PEER,      /* from a DEALER or ROUTER link; `key` is authenticated */
    TRANSPORT_PUBLISHED, /* from a SUB; `key` is the publisher's */
    TRANSPORT_CONTROL,   /* from a client of the control socket */
    TRANSPORT_UP,        /* a dialled link completed its handshake */
    TRANSPORT_DOWN,      /* a dialled link was lost; it reconnects automatically */
    TRANSPORT_DENIED,    /* the peer rejected a dialled link's handshake */
    TRANSPORT_TROUBLE, /* why a dialled port is unreachable; TROUBLE_NONE once it works again */
    TRANSPORT_FLOOD    /* `key` subscribed too much and was disconnected */
};
struct transport_message {
    enum transport_kind kind;
    transport_link link; /* for TRANSPORT_PUBLISHED: the dialled link that the SUB belongs to */
    bool dialled;        /* this node dialled the link */
    uint8_t key[KEY_SIZE];
    int64_t uid; /* of a control client; -1 if unknown */
    /* The IP address of an incoming peer, or the one that has the trouble. NULL if unknown.
     * Valid for as long as `data`. */
    const char *from;
    /* For TRANSPORT_TROUBLE. With PORT_XPUB the link is still up, but receives no published
     * messages. */
    enum transport_port port;
    enum trouble trouble;
    struct slice data; /* valid until the next transport_receive */
};

/* Wait until a message can be received. Return OK, TIMEOUT after timeout_ms, or AGAIN if a
 * signal interrupted the wait. */
enum status transport_wait(struct transport *transport, int64_t timeout_ms) MUST_CHECK;
/* Get the next message, or return AGAIN if there is none. This serves the sockets round robin
 * and also answers ZAP requests. */
enum status transport_receive(struct transport *transport,
                              struct transport_message *out) MUST_CHECK;
/* Send a message. Return OK even if the link is closed. Return AGAIN, without sending, if its
 * queue is full. */
enum status transport_send(struct transport *transport, transport_link link, struct slice data);
/* Send a message to all subscribers. The topic is the origin's code, or "" for messages about
 * this node itself. */
enum status transport_publish(struct transport *transport, const char *topic,
                              struct slice data);
/* Check whether any subscriber may currently receive that topic. */
bool transport_has_subscriber(struct transport *transport, const char *topic);
/* Connect to a peer's ROUTER and XPUB, and reconnect automatically with backoff. A host name is
 * resolved on another thread, and all its addresses are tried. Return INVALID for a bad
 * address. */
enum status transport_dial(struct transport *transport, const uint8_t key[KEY_SIZE],
                           const char *host, uint16_t port,
                           transport_link *out_link) MUST_CHECK;
struct transport_topics {
    size_t count;                          /* 0 means all topics, which is the default */
    char list[ORIGINS_MAX + 1][CODE_SIZE]; /* sorted */
};
/* Set the topics that a dialled link subscribes to. They persist across reconnections. */
void transport_subscribe(struct transport *transport, transport_link link,
                         const struct transport_topics *topics);
/* Reconnect a dialled link if no byte arrives on any of its connections for silence_ms. The
 * default is TRANSPORT_SILENCE_MS, and 0 leaves it to TCP keep-alives. A `spare` link is not
 * needed at present, so it reconnects rarely. */
#define TRANSPORT_SILENCE_MS 75000
void transport_expect(struct transport *transport, transport_link link, int64_t silence_ms,
                      bool spare);
struct transport_traffic {
    uint64_t received;     /* bytes from the peer */
    uint64_t acknowledged; /* bytes that the peer's machine has confirmed */
    uint64_t unsent;       /* about how many bytes it has yet to confirm */
    int64_t round_trip_ms;
};
/* Get the bytes of a link's direct (DEALER or ROUTER) connection, including parts of messages.
 * With `published`, get those of a dialled link's SUB connection instead. The counters never go
 * back while the link is up. Return false if they are unknown. */
bool transport_traffic(struct transport *transport, transport_link link, bool published,
                       struct transport_traffic *out);
/* Return the bytes that this process holds in memory for sending on the link. */
size_t transport_queued(struct transport *transport, transport_link link);
/* Close a link. A dialled link does not reconnect. */
void transport_hang_up(struct transport *transport, transport_link link);
/* Check whether an incoming link has been closed or is unknown. */
bool transport_is_gone(struct transport *transport, transport_link link);
/* Close all connections with that key, and refuse new ones for pause_ms. */
void transport_cut(struct transport *transport, const uint8_t key[KEY_SIZE], int64_t pause_ms);
/* Use another key from now on. The ports keep the former one until transport_cut_all(). */
void transport_set_key(struct transport *transport, const uint8_t curve_public[KEY_SIZE],
                       const uint8_t curve_secret[KEY_SIZE]);
/* Close all incoming connections and bind the ports again. Only peers whose keys are still
 * admitted can reconnect. */
enum status transport_cut_all(struct transport *transport) MUST_CHECK;

/* Get the version of the libzmq that is loaded. */
#define TRANSPORT_VERSION_SIZE 32
void transport_version(char out_version[TRANSPORT_VERSION_SIZE]);

struct transport_counters {
    uint64_t sent_bytes, received_bytes, sent_messages, received_messages;
    uint64_t dropped_messages;   /* the queue was full or the link was closed */
    uint64_t refused_handshakes; /* refused by this node */
    uint64_t cut_connections;    /* closed for too many connections or for misbehavior */
};
void transport_counters(const struct transport *transport, struct transport_counters *out);

#endif
