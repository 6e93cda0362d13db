/* SPDX-License-Identifier: MPL-2.0 */
/* today.h - Decide on which date this node may act.
 *
 * The wall clock alone is not enough, because a machine can start with any time. This module
 * compares it with the clocks that peers state in their hellos, and with the last time that
 * this node trusted (R23.5). Code that does something irreversible because of the date asks
 * today_trusted() or today_begun(), and waits if the answer is too early. The answers can
 * change in any turn. node_turn() calls today_turn() to store the trusted time.
 *
 *   To do this                                    ask              While in doubt, it gives
 *   act only on the real date                     today_trusted    0
 *   act on everything up to some date             today_begun      the earliest plausible date
 *   write a timestamp, or suggest a date          today_stamp_*    the most plausible time
 *   do something that can be taken back           today_by_clock   the wall clock's date */
#ifndef CHAPTERD_RECORDS_TODAY_H
#define CHAPTERD_RECORDS_TODAY_H

#include "daemon/io/store.h"

struct node;

#define TODAY_FIRST_S 1704067200 /* 2024-01-01; an earlier time means an unset clock */

enum today_doubt {
    TODAY_TRUSTED,
    TODAY_UNSET,       /* the clock shows an impossible date, such as 1970 */
    TODAY_JUMPED,      /* the clock was stepped while the daemon ran */
    TODAY_DISPUTED,    /* the peers' clocks show another time */
    TODAY_BEHIND,      /* the clock is before the last trusted time */
    TODAY_FAR_AHEAD,   /* no peer states its clock, and this one has advanced too far */
    TODAY_UNCONFIRMED, /* the node was switched off, and no peer has stated its clock since */
};

/* A clock is kept as its offset: its time minus clock_boot_ms(). An offset changes only when
 * the clock is stepped, and not while time passes or the machine sleeps. */
struct today_peer {
    bool states; /* its hellos state its clock */
    bool known;  /* `offset_ms` is valid */
    bool vouches;
    int64_t offset_ms;
};

struct today {
    bool loaded;
    int64_t offset_ms;       /* this node's clock, when the votes were counted */
    int64_t changed_ms;      /* clock_boot_ms() of the start or of the last step */
    unsigned steps;          /* how often the clock has been stepped */
    bool confirmed;          /* the operator has confirmed the clock since `changed_ms` */
    bool logged;             /* the log says that the clock is in doubt */
    int64_t slept_before_ms; /* how long the machine had slept when the daemon started */
    /* History. */
    bool anchored;            /* the clock has been trusted since the daemon started */
    int64_t known_offset_ms;  /* the trusted clock, continued without any time switched off */
    int64_t former_offset_ms; /* the trusted clock of the previous run; 0: none */
    uint64_t stored_s;        /* the last trusted time in the store; 0: none */
    /* Votes. */
    struct today_peer peers[ORIGINS_MAX];
    bool heard_old;     /* a peer's hello stated no clock */
    unsigned agree;     /* peers whose clock agrees with this node's */
    unsigned dissent;   /* votes of the largest group that agrees on another time */
    uint32_t dissenter; /* a peer of that group */
    int64_t ask_at_ms, ask_pause_ms; /* when to ask the other peers again; 0: never */
};

/* Return today's date, or 0 while the clock is in doubt. */
int32_t today_trusted(struct node *node);
/* Return the latest date that is known to have begun, or 0 if there is none. This is today
 * while the clock is trusted, and can be long ago otherwise. */
int32_t today_begun(struct node *node);
/* Return the date that the wall clock shows, or 0 if it is impossible. Use it only for results
 * that can be taken back. */
int32_t today_by_clock(void);
/* Like today_trusted() and today_begun(), in seconds since 1970. */
uint64_t today_trusted_s(struct node *node);
uint64_t today_begun_s(struct node *node);
/* Return the best estimate of the time, for timestamps and for decisions that can be corrected.
 * It is the wall clock's time while that is trusted. */
uint64_t today_stamp_s(struct node *node);
int32_t today_stamp_date(struct node *node); /* its date */
/* Check whether the estimate only continues the last trusted time, and may be far too early. */
bool today_is_guess(struct node *node);
/* Check whether several votes contradict the clock, and its history does not support it. */
bool today_is_outvoted(struct node *node);
/* Check whether the clocks of several nodes show that the date has not begun, whatever this
 * node's clock or HQ says. */
bool today_peers_deny(struct node *node, int32_t date);

enum today_doubt today_doubt(struct node *node);
/* Return why the clock is in doubt, as a clause that starts with "this machine's clock".
 * Return NULL if the clock is trusted. */
const char *today_doubt_text(struct node *node);
/* Check whether it is too early to report a doubt, because peers may still answer. */
bool today_is_pending(struct node *node);
/* Check whether a peer or the operator supports the clock, and not only its history. */
bool today_is_confirmed(const struct node *node);
/* HQ: Check whether a date began before this run, and no chapter has had the time to show that
 * HQ was rolled back since it opened that date (R23.10). */
bool today_may_be_replayed(struct node *node, int32_t date);
/* Find a peer of the largest group whose clocks disagree with this node's. */
bool today_dissenter(const struct node *node, uint32_t *out_peer, int64_t *out_ahead_ms);
/* Return a number that changes whenever the clock is stepped. */
unsigned today_steps(struct node *node);
/* Return the time at which the daemon started or the clock was last stepped, by the present
 * clock. An earlier timestamp was made with a clock that may have been corrected since. */
uint64_t today_unchanged_since_s(struct node *node);
/* Record the operator's confirmation that the clock is right. */
void today_confirm(struct node *node);

/* Return this node's clock as a hello states it (R18.8). */
uint32_t today_stated(void);
/* Record the clock that a peer's hello states. */
void today_note_peer(struct node *node, uint32_t index, uint32_t stated, bool vouches);
/* Check whether it is time to exchange hellos with the peers that today_is_unsettled() names.
 * If so, schedule the next time. */
bool today_take_ask(struct node *node);
/* Check whether the peer states its clock, but is not known to agree with this node's. */
bool today_is_unsettled(const struct node *node, uint32_t peer);

/* Check whether a time is early enough to be stored as the trusted one. */
bool today_is_storable(uint64_t time_s);
enum status today_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* Log a change of the verdict, and store the trusted time if that is due. */
enum status today_turn(struct node *node) MUST_CHECK;
int64_t today_next_ms(const struct node *node);

#endif
