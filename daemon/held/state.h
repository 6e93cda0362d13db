/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - Hold what the modules of held/ share, and store the part that outlasts a restart.
 *
 * A *holder* keeps this node's file.  A chapter's only holder is HQ.  A *guest* is a chapter on
 * HQ's own machine, whose file HQ passes on to its holders. */
#ifndef CHAPTERD_HELD_STATE_H
#define CHAPTERD_HELD_STATE_H

#include "daemon/core/held_pace.h"
#include "daemon/held/shelf.h"

struct link;
struct node;
struct store_txn;

/* A message that is repeated at growing intervals. */
struct held_retry {
    int64_t at_ms, pause_ms;
};

/* What one holder is known to have of one shelf.  It is asked again after each hello. */
struct held_route {
    enum { ROUTE_UNKNOWN, ROUTE_OFFERED, ROUTE_REFUSED, ROUTE_STORED } state;
    bool has_nothing;
    struct held_retry retry;
};

/* The files of one owner, which may be this node. */
struct held_owner {
    struct shelf shelf;
    struct held_route routes[HELD_HOLDERS_MAX]; /* in the order of the holders */
    bool is_checked;         /* the newest file has been read since the daemon started */
    bool is_paused;          /* the file that is coming waits for the members' changes */
    int64_t coming_ms;       /* since when a file has been coming */
    struct held_retry stall; /* while a file is coming */
};

struct held_holder {
    char code[CODE_SIZE]; /* "": the place is free */
    bool is_same_machine;
    bool is_current; /* it has this node's newest file */
    bool is_passed_on;
    enum held_outcome refusal;  /* HELD_AT_REST: none */
    uint64_t made_s, earlier_s; /* of its files; 0: none */
};

struct held_stored {
    struct held_version version; /* of the newest file that was begun */
    uint64_t contents, urgent;   /* hashes of the state in the newest file */
    uint64_t waiting_s;          /* the oldest change that this file lacks; 0: none */
    uint64_t unheld_s;           /* the oldest change that no other machine has; 0: none */
    struct held_pace pace;
    bool declines;
    uint64_t holding_s; /* since when this chapter holds HQ's file; 0: it does not */
    struct held_holder holders[HELD_HOLDERS_MAX];
    struct held_codes hq_holders; /* as HQ last named them */
    struct held_codes guests;
};

/* What a peer has said since the daemon started. */
struct held_peer {
    bool is_known, is_willing, is_same_machine;
    bool has_refused; /* it could not take HQ's last file */
    bool awaits_list;
    struct rate fetched, served;
};

struct held {
    struct held_stored stored;
    struct held_owner *owners[ORIGINS_MAX]; /* the first is this node */
    size_t owner_count;
    struct held_peer peers[ORIGINS_MAX];
    int64_t looked_ms;     /* when held_turn() last did its work */
    uint64_t looked_turns; /* the count of commits then */
    int64_t due_ms;        /* when it must do so again */
    bool is_answered;      /* HQ has named its holders since the last hello */
    struct held_retry standby;
    /* making.c */
    struct held_job *job;
    enum held_kind decided; /* the job starts once its serial number is stored */
    uint64_t seen;          /* the hash of the state at the last look */
    bool has_written;       /* a request has changed the store since then */
    int64_t changed_ms;
    uint64_t next_waiting_s; /* the oldest change that the running job may miss */
    uint64_t next_contents, next_urgent;
    struct held_retry failure;
    enum status failed; /* why the last job made no file */
};

enum status held_state_load(struct node *node) MUST_CHECK;
void held_state_done(struct node *node);
/* Write the stored part in this turn, if it has changed. */
void held_state_store(struct node *node);
bool held_state_is_stored(const struct node *node, struct store_txn *txn);

/* Return an owner's entry, or NULL.  held_make_owner() fails only if memory is short. */
struct held_owner *held_find_owner(const struct node *node, const char *code);
struct held_owner *held_make_owner(struct node *node, const char *code);
struct held_owner *held_own(const struct node *node);
/* Check whether this node may send a file.  A recovering or damaged one may lack something. */
bool held_is_sound(const struct node *node);
/* Check whether the holder's file is on another machine than this node. */
bool held_is_elsewhere(const struct held_holder *holder);
/* Return the holder's place in the list, or -1. */
int held_find_holder(const struct node *node, const char *code);
/* Return the link to a peer, if that is up. */
struct link *held_link_to(struct node *node, const char *code);
const char *held_code_of(const struct node *node, const struct link *link);
int64_t held_quiet_ms(const struct node *node);

/* Have held_turn() do its work at this time, or earlier. */
void held_due_at(struct node *node, int64_t at_ms);
void held_due_now(struct node *node);
/* Check whether it is time to send, and if so schedule the next attempt.  A zeroed retry is
 * due. */
bool held_retry_take(struct node *node, struct held_retry *retry);
/* Note progress, so that the next attempt comes after the shortest pause. */
void held_retry_put_off(struct node *node, struct held_retry *retry);

#endif
