/* SPDX-License-Identifier: MPL-2.0 */
/* links.h - the table of links to other nodes, and who is at their other end. */
#ifndef CHAPTERD_TURN_LINKS_H
#define CHAPTERD_TURN_LINKS_H

#include "daemon/io/transport.h"

struct node;

#define LINK_AT_SIZE 64

/* Why a port cannot be reached. */
struct link_trouble {
    enum trouble kind;
    enum trouble logged; /* the last that the log tells, and when */
    int64_t logged_ms;
    char at[LINK_AT_SIZE]; /* the IP address; "": none */
};

/* What a dialled link subscribes to (R11.2). */
enum link_topics { TOPICS_ALL, TOPICS_OF_OTHERS, TOPICS_WITHOUT_PARENT };

struct link {
    transport_link handle;
    bool dialled;
    bool up;       /* a dialled one: handshake done */
    bool denied;   /* the other side refused our key */
    bool greeted;  /* a hello came on it */
    bool beat_due; /* HQ: it was greeted since HQ's last beat */
    uint8_t key[KEY_SIZE];
    uint32_t peer;        /* index into replica.peers, NO_PEER before it is known */
    int64_t since_ms;     /* up, denied or neither since then */
    int64_t last_seen_ms; /* 0: never */
    int64_t hello_due_ms; /* 0: none planned */
    int64_t hello_sent_ms;
    uint64_t asks_as;           /* the instance for which it asks an epoch; 0: it does not */
    uint8_t vector[HASH_SIZE];  /* the newest it told */
    char address[ADDRESS_SIZE]; /* where it is dialled, or whence it came; "" if unknown */
    bool vouched;               /* HQ: in its last hello on it */
    int64_t doubt_known_ms;     /* the first after that has arrived by then */
    bool probe;                 /* dialled because somebody asked whether a node is there */
    bool one_port; /* the other side cannot subscribe: it gets here what is published */
    bool unpacks;  /* its hello says that it takes changes that are compressed */
    bool hints;    /* both ends send hints */
    enum link_topics topics;
    struct link_trouble trouble[2]; /* of a dialled one, by enum transport_port */
};

/* Why the last link with a peer went. */
enum links_reason {
    LINKS_CLOSED,  /* the connection ended: its daemon, or the network between */
    LINKS_SILENT,  /* it stood, and nothing came */
    LINKS_DENIED,  /* the other side refused this node's key */
    LINKS_HUNG_UP, /* this node ended it, as the roster has it now */
};

/* The last contact with a peer since the start; 0: never. */
struct contact {
    enum links_reason reason;
    int64_t changed_ms;       /* its first link came up, or its last one went */
    int64_t seen_ms;          /* it said something */
    uint32_t software;        /* as its newest hello has it */
    bool tries;               /* the same: it tries addresses for others */
    bool knows_days, vouches; /* the same: WIRE_DAYS, WIRE_VOUCHES */
};

struct links {
    struct link list[LINKS_MAX];
    size_t count;
    uint64_t changes;                     /* peers that came up or went down, since the start */
    struct contact contacts[ORIGINS_MAX]; /* of peers, by their index */
};

/* The link for messages to a peer: a dialled one that is up, else the newest other, else
 * NULL. */
struct link *links_to_peer(struct node *node, uint32_t peer);
/* After a link went: a peer that has no other is down. */
void links_peer_maybe_down(struct node *node, uint32_t peer, enum links_reason reason);
const char *links_reason_name(enum links_reason reason);
struct link *links_find(struct node *node, transport_link handle);
void links_note_seen(struct node *node, struct link *link);
/* The link on which a message of that peer came.  A link that the peer dialled gets its place
 * in the table here, if need be that of the one that was silent for longest; NULL: no place. */
struct link *links_meet(struct node *node, const struct transport_message *message,
                        uint32_t peer);
/* Drops the links that others dialled and that are gone, or silent for too long. */
void links_expire(struct node *node, int64_t now);
/* Forgets a link whose connection is gone; another takes its place in the table. */
void links_drop(struct node *node, struct link *link, enum links_reason reason);
/* Forgets the links that this peer dialled; NO_PEER: that anybody dialled. */
void links_drop_incoming(struct node *node, uint32_t peer);
/* To all who subscribe, and over its link to each that cannot. */
void links_publish(struct node *node, const char *topic, struct slice message);
/* False: links_publish would reach nobody. */
bool links_have_subscriber(const struct node *node, const char *topic);
enum links_set { LINKS_DIALLED, LINKS_ALL };
/* Publishes a message, and sends it over links, too, since perhaps nobody has subscribed to
 * this node: over those that it dialled, or over all on which somebody was met. */
void links_flood(struct node *node, const char *topic, struct slice message, enum links_set to);
bool links_is_to_hq(const struct node *node, const struct link *link);
bool links_any_up(const struct node *node);

#endif
