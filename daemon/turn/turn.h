/* SPDX-License-Identifier: MPL-2.0 */
/* turn.h - Manage the transaction and the outgoing messages of one event loop iteration.
 *
 * One iteration is called a turn, and all its writes form one transaction. Code that runs in a
 * turn gets the transaction from turn_read() or turn_write(), and queues messages with
 * turn_send(). node.c sends the messages after the commit. If a write fails, node.c rolls the
 * transaction back and drops the messages.
 *
 * A read that fails with anything but NOT_FOUND fails the turn too, whatever its caller does
 * with the status. Nothing that was derived from it is stored, signed or sent. damage.h says
 * what follows. */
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

/* A message that is queued until the turn is committed. */
enum outgoing_kind { OUT_SEND, OUT_PUBLISH };

struct outgoing {
    enum outgoing_kind kind;
    transport_link link;
    char topic[CODE_SIZE];
    size_t size;
    uint8_t *bytes;
};

#define DAMAGE_STEPS_MAX 64 /* more than node_turn() has */

struct paused_step {
    const char *name;
    int64_t pause_ms; /* doubles while the step keeps failing */
    int64_t until_ms;
};

/* The failed reads, on which damage.h acts. */
struct turn_damage {
    const char *step; /* the one that is running; NULL between steps */
    bool is_taken;    /* the running code handles failed reads itself */
    unsigned failed_reads;
    /* The first failed read that damage_settle() has not seen yet. */
    enum status status;
    uint32_t generation;
    /* The step in which a failed read has failed this turn. */
    bool has_failed_turn;
    const char *failed_step;
    /* Damage that no fetch repairs.  It counts until the next start. */
    bool is_local;
    struct paused_step paused[DAMAGE_STEPS_MAX];
    size_t paused_count;
};

struct turn {
    struct store *store;
    struct transport *transport;
    struct store_txn txn;
    uint64_t number; /* of this turn, counted from startup */
    bool failed;     /* a read or write failed, so roll back the turn and reload the state */
    enum status error;
    bool more; /* background work is ready, so the next turn must not wait */
    struct outgoing *out;
    size_t out_count, out_capacity;
    size_t out_bytes;
    bool out_has_hint; /* a queued event is a hint, which claims that data is stored here */
    struct mp_writer writer; /* scratch for one message */
    struct id_set *id_set;   /* scratch: the ids in one list of changes */
    struct change *changes;  /* scratch: one list of up to EVENT_CHANGES_MAX changes */
    int64_t full_since_ms; /* when a write last found the store full; 0: one succeeded since */
    int64_t full_last_failure_ms; /* like full_since_ms, but 0 only once the incident is over */
    int64_t full_checked_ms;      /* when full_persists was last updated */
    bool full_persists;           /* the cause is still there, even if small writes succeed */
    enum full_cause full_cause;   /* of the last failure */
    bool full_damaged;            /* a failure since startup was caused by damage */
    size_t writes_of_events;      /* how many of store_writes() came from other nodes' events */
    bool has_signed;              /* the data file holds a head signed by this node */
    int64_t checkpoint_at_ms;     /* 0: the redo log is empty */
    /* for scheduling merges of the store's deferred writes (commit.c) */
    size_t deferred_count;
    int64_t burst_until_ms;
    int64_t merge_retry_ms;
    struct turn_damage damage;
    struct counters counters;
};

/* Return the turn's transaction, and begin a read transaction if none is open. On failure, mark
 * the turn as failed and return NULL. */
struct store_txn *turn_read(struct node *node);
/* Like turn_read(), but return a write transaction. This ends an open read transaction and
 * invalidates the slices that were read in it. */
struct store_txn *turn_write(struct node *node);
/* Mark the turn as failed if status is not OK, keeping the first error. Return status. */
enum status turn_check(struct node *node, enum status status);
/* Take failed reads until turn_end_taking(), so that they do not fail the turn. They are still
 * reported. This is only for code that finds or repairs damage, or that refuses on any
 * failure. */
void turn_begin_taking(struct node *node);
void turn_end_taking(struct node *node);
/* Queue a copy of the bytes, to be sent after the commit. */
void turn_send(struct node *node, transport_link link, struct slice bytes);
void turn_publish(struct node *node, const char *topic, struct slice bytes);
int64_t turn_now(const struct node *node);
/* Reset and return the node's scratch writer. Its contents are valid until the next call. */
struct mp_writer *turn_writer(struct node *node);
void turn_out_drop(struct node *node);
/* Send and publish the queued messages. */
void turn_out_flush(struct node *node);

#endif
