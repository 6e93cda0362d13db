/* SPDX-License-Identifier: MPL-2.0 */
/* pending_work.h - what one room asks another to do: notes and times, looked at in each turn. */
#ifndef CHAPTERD_TURN_PENDING_WORK_H
#define CHAPTERD_TURN_PENDING_WORK_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"

struct node;

struct pending_work {
    bool tick_due;       /* the replica plans in this turn, */
    int64_t tick_at_ms;  /* or at the latest then */
    bool roster_changed; /* HQ's feed advanced: reload the roster after the commit */
    int64_t beat_at_ms;  /* next own beat */
    int64_t last_beat_ms;
    int64_t hints_at_ms;    /* 0: none are due */
    bool hint[ORIGINS_MAX]; /* by feed: it has advanced since the last */
    bool hellos_due;        /* to the chapters at which a parent's origins were left out */
    int64_t vector_at_ms;
    bool vector_known;         /* the vector's hash is of the present state */
    bool calendar_changed;     /* a tally or a day was put in HQ's feed */
    bool tallies[ORIGINS_MAX]; /* by feed: it may have some that the ledger lacks */
    bool tallies_due;          /* some feed may */
    bool transfers_known;      /* no feed has advanced since the moves were looked at */
    bool sweep_more;
    int64_t compact_at_ms; /* due then; 0: not */
    int64_t compact_not_before_ms;
    unsigned recount[ORIGINS_MAX]; /* tiers, by feed: the replica doubts my rows */
    bool recount_due;              /* of some feed */
    bool dial_due;                 /* a dialled link came or went: perhaps others are wanted */
    int64_t cut_at_ms; /* somebody lost their place: their connections end then; 0: nobody */
};

/* Plans a compaction: some feed's horizon moved, perhaps while this node did not run. */
void pending_work_compact(struct node *node);
/* Plans an own beat for when the last one is spacing_ms old. */
void pending_work_beat(struct node *node, int64_t spacing_ms);
/* Plans to count the feed's own rows anew in these tiers. */
void pending_work_recount(struct node *node, uint32_t feed, unsigned tiers);

#endif
