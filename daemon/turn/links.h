/* SPDX-License-Identifier: MPL-2.0 */
/* links.h - Keep the table of connections (links) to other nodes.
 *
 * A link is either dialled, which means that this node opened it, or incoming. A peer can have
 * several links and is up while at least one of them is. messages.c and sync/ update the table
 * as connections and messages arrive, and the rest of the daemon uses it to send and
 * broadcast. */
#ifndef CHAPTERD_TURN_LINKS_H
#define CHAPTERD_TURN_LINKS_H

#include "daemon/core/rate.h"
#include "daemon/io/transport.h"

struct node;

#define LINK_AT_SIZE 64

/* Why a port cannot be reached. */
struct link_trouble {
    enum trouble kind;
    enum trouble logged; /* the last trouble that was logged, and when */
    int64_t logged_ms;
    char at[LINK_AT_SIZE]; /* the IP address; "" if none */
};

/* What a dialled link subscribes to (R11.2). */
enum link_topics { TOPICS_ALL, TOPICS_OF_OTHERS, TOPICS_WITHOUT_PARENT };

/* What sync/push.c knows about the events that it has sent over a link. */
struct link_push {
    uint64_t backlog;       /* bytes that may still be on their way */
    uint64_t turn;          /* the last turn that queued an event */
    uint64_t turn_bytes;    /* what that turn queued */
    int64_t hints_at_ms;    /* when the next hints are due; 0: the link gets events */
    bool owed[ORIGINS_MAX]; /* by feed: an event was left out since the last hint */
    unsigned left_out;      /* the number of those events */
    struct rate events;
    bool is_stream; /* the hints began because of that rate, and not the backlog */
};

/* The state of the summaries on a greeted link (R10.8). */
struct link_summary {
    bool due;         /* send a summary in this turn */
    bool with_beat;   /* that summary carries this node's newest heartbeat */
    bool share_beats; /* it also carries the other chapters' recent heartbeats */
    bool listed; /* the peer's whole version vector has been known since the link came up */
    bool agreed; /* the peer's last summary had this node's hash */
    unsigned sent_flags, peer_flags;
    int64_t sent_ms;    /* entries that changed before this time have been sent */
    int64_t changed_ms; /* when the peer's hash last changed */
    int64_t checked_ms; /* when the hashes last agreed or a full hello arrived */
    int64_t pause_ms;   /* between full hellos, for as long as the hashes differ */
    int64_t polled_ms;  /* when this node last requested heartbeats; 0: never */
    /* HQ: the chapter's clock was at least clock_boot_ms() + offset_ms at offset_at_ms. */
    int64_t offset_ms, offset_at_ms;
};

struct link {
    transport_link handle;
    bool dialled;
    bool up;       /* for a dialled link: the handshake is complete */
    bool denied;   /* the peer rejected this node's key */
    bool greeted;  /* a hello has been accepted */
    bool beat_due; /* HQ: a hello has arrived since HQ's last heartbeat */
    uint8_t key[KEY_SIZE];
    uint32_t peer;        /* index into replica.peers; NO_PEER until known */
    int64_t since_ms;     /* when `up` or `denied` last changed */
    int64_t last_seen_ms; /* 0: never */
    int64_t hello_due_ms; /* 0: none is scheduled */
    int64_t hello_sent_ms;
    uint64_t asks_as;           /* the instance for which the peer requests an epoch; 0: none */
    uint8_t vector[HASH_SIZE];  /* hash of the peer's latest version vector */
    char address[ADDRESS_SIZE]; /* the remote address; "" if unknown */
    bool vouched;               /* HQ: its last hello here vouched for its clock */
    int64_t doubt_known_ms;     /* HQ: by then the peer knows that HQ no longer vouches */
    bool probe;                 /* dialled only to test whether a node is reachable */
    bool one_port;       /* the peer cannot subscribe, so published messages are sent here */
    bool one_port_meant; /* that is intended (sync/ports.h) */
    bool unpacks;        /* the peer's hello says that it accepts compressed changes */
    struct link_summary summary;
    int64_t interval_ms; /* the longest pause between the peer's messages */
    int64_t patience_ms; /* silence counts from this time at the earliest */
    uint64_t received;   /* bytes at the last check during a silence; 0: none yet */
    enum link_topics topics;
    struct link_trouble trouble[2]; /* for a dialled link; indexed by enum transport_port */
    struct link_push push;
};

/* Why the last link to a peer ended. */
enum links_reason {
    LINKS_CLOSED,  /* the peer's daemon or the network closed the connection */
    LINKS_SILENT,  /* the connection was open, but nothing arrived */
    LINKS_DENIED,  /* the peer rejected this node's key */
    LINKS_HUNG_UP, /* this node closed it, for example after a roster change */
};

/* The last contact with a peer since startup. A time of 0 means never. */
struct contact {
    enum links_reason reason;
    int64_t changed_ms; /* when the peer last came up or went down */
    int64_t seen_ms;    /* when its last message arrived */
    uint32_t software;  /* the version in its latest hello */
    const char *lacks;  /* a required capability that this hello lacks, or NULL */
    bool vouches;       /* from its latest accepted hello: WIRE_VOUCHES */
};

struct links {
    struct link list[LINKS_MAX];
    size_t count;
    uint64_t changes; /* times that a peer came up or went down since startup */
    struct contact contacts[ORIGINS_MAX]; /* indexed by peer */
};

/* Return the link for sending to a peer. Prefer a dialled link that is up, then the most
 * recently active other link. Return NULL if there is none. */
struct link *links_to_peer(struct node *node, uint32_t peer);
/* Do the same for the peer with this code. */
struct link *links_to_chapter(struct node *node, const char *code);
/* Mark the peer as down if it has no working link left. Call this after a link is lost. */
void links_peer_maybe_down(struct node *node, uint32_t peer, enum links_reason reason);
const char *links_reason_name(enum links_reason reason);
struct link *links_find(struct node *node, transport_link handle);
void links_note_seen(struct node *node, struct link *link);
/* Return the link on which the peer's message arrived. A new incoming link is added to the
 * table. If the table is full, it replaces the incoming link that has been silent longest.
 * Return NULL if there is no slot. */
struct link *links_meet(struct node *node, const struct transport_message *message,
                        uint32_t peer);
/* Note a hello, which greets the link unless `lacks` names a required capability (R18.9). */
void links_note_hello(struct node *node, struct link *link, const char *lacks);
/* Check whether the link's peer lacks a required capability. Such a link carries only hellos,
 * and does not make the peer up. */
bool links_is_refused(const struct node *node, const struct link *link);
/* Return the required capability that the peer lacks, or NULL. A chapter cannot tell once it
 * has no link to that peer, which may never connect to it again. */
const char *links_peer_lacks(const struct node *node, uint32_t peer);
/* Return how long the link has been silent. On a link that is meant to pause for longer than
 * VECTOR_INTERVAL_MS, the additional pause does not count. */
int64_t links_silent_ms(const struct node *node, const struct link *link);
/* Drop the incoming links that are closed or have been silent for too long. */
void links_expire(struct node *node, int64_t now);
/* Remove a closed link from the table. Another link moves into its slot. */
void links_drop(struct node *node, struct link *link, enum links_reason reason);
/* Remove the incoming links of this peer, or of all peers if it is NO_PEER. */
void links_drop_incoming(struct node *node, uint32_t peer);
/* Publish a message to all subscribers, and send it directly to peers that cannot subscribe. */
void links_publish(struct node *node, const char *topic, struct slice message);
/* Check whether links_publish() would reach any peer. */
bool links_have_subscriber(const struct node *node, const char *topic);
/* Publish a message, and also send it over every link that is up or has had a hello. */
void links_flood(struct node *node, const char *topic, struct slice message);
bool links_is_to_hq(const struct node *node, const struct link *link);
/* Return the link on which HQ has greeted this node, or NULL. */
struct link *links_to_hq(const struct node *node);
bool links_any_up(const struct node *node);

#endif
