/* SPDX-License-Identifier: MPL-2.0 */
/* turn.h - what a turn has: its transaction, what leaves after its commit, and its counters. */
#ifndef CHAPTERD_TURN_TURN_H
#define CHAPTERD_TURN_TURN_H

#include "chapterd/control.h"
#include "daemon/io/store.h"
#include "daemon/io/transport.h"

struct id_set;
struct node;
struct store;
struct transport;

/* See control.h. */
#define COUNTER_FIELD(name, text) uint64_t name;
struct counters {
    COUNTER_TABLE(COUNTER_FIELD)
};
#undef COUNTER_FIELD

/* What goes out once the turn is durable. */
enum outgoing_kind { OUT_SEND, OUT_PUBLISH };

struct outgoing {
    enum outgoing_kind kind;
    transport_link link;
    char topic[CODE_SIZE];
    size_t size;
    uint8_t *bytes;
};

struct turn {
    struct store *store;
    struct transport *transport;
    struct store_txn txn;
    uint64_t number; /* of this turn, counted from the start */
    bool failed;     /* an error inside the puts: drop the turn, reload */
    enum status error;
    bool more; /* background work goes on at once */
    struct outgoing *out;
    size_t out_count, out_capacity;
    size_t out_bytes;
    bool out_has_hint;       /* it has the form of an event, but says "I have it" */
    struct mp_writer writer; /* scratch for one message */
    struct id_set *id_set;   /* scratch: ids of one list */
    struct change *changes;  /* scratch: EVENT_CHANGES_MAX, of one list */
    int64_t full_since_ms;   /* since then the store is full; 0: it is not */
    int64_t full_told_ms;    /* newest commit without room since that was logged; 0: none */
    enum full_cause full_cause;
    size_t writes_of_events;  /* those of store_writes that other nodes' events made */
    bool has_signed;          /* the data file has a head of this node */
    int64_t checkpoint_at_ms; /* 0: the redo log is empty */
    struct counters counters;
};

/* The turn's transaction: for writing if it is that already, else for reading.  NULL: there is
 * none, and the turn has failed. */
struct store_txn *turn_read(struct node *node);
/* The same for writing.  It ends a transaction for reading, and the slices read in it. */
struct store_txn *turn_write(struct node *node);
/* Records the first failure inside the turn's puts; returns status. */
enum status turn_check(struct node *node, enum status status);
/* Copies bytes; they leave after the commit. */
void turn_send(struct node *node, transport_link link, struct slice bytes);
void turn_publish(struct node *node, const char *topic, struct slice bytes);
int64_t turn_now(const struct node *node);
/* The node's scratch writer, emptied; valid until the next call. */
struct mp_writer *turn_writer(struct node *node);
void turn_out_drop(struct node *node);
/* Sends and publishes what the turn gathered. */
void turn_out_flush(struct node *node);

#endif
