/* SPDX-License-Identifier: MPL-2.0 */
/* pending_work.h - Hold the flags and deadlines by which one module schedules work for another.
 *
 * A lower layer may not call a higher one, so it sets a flag or a time here instead. The module
 * that owns the work checks it when node_turn() calls that module, once per iteration of the
 * event loop (a turn). */
#ifndef CHAPTERD_TURN_PENDING_WORK_H
#define CHAPTERD_TURN_PENDING_WORK_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"

struct node;

struct pending_work {
    bool tick_due;        /* run the fetch planner in this turn */
    int64_t tick_at_ms;   /* the planner's next deadline */
    bool roster_changed;  /* HQ's feed advanced, so reload the roster after the commit */
    bool hq_keys_changed; /* check whether a retired key signed this copy of HQ's feed */
    int64_t beat_at_ms;   /* when to send this node's next heartbeat */
    int64_t last_beat_ms;
    bool freshness_changed; /* HQ: a feed became current, so do not wait for the next round */
    int64_t hints_at_ms;    /* 0: none are due */
    bool hint[ORIGINS_MAX]; /* by feed: it has advanced since the last hint */
    int64_t vector_at_ms;
    bool vector_known;         /* the cached hash of the version vector is valid */
    bool calendar_changed;     /* a tally or a count date was written to HQ's feed */
    bool tallies[ORIGINS_MAX]; /* by feed: it may have tallies that the ledger lacks */
    bool tallies_due;          /* some entry of `tallies` is set */
    bool transfers_known;      /* no feed has advanced since transfers were last checked */
    bool erasures_known;       /* the same for erasures */
    bool custody_known;        /* the same for revoked feeds, but edits do not count */
    uint64_t member_rows[ORIGINS_MAX]; /* by feed: members stored since its last head */
    bool reminders_known;              /* nothing is new for erasure/remind.h */
    bool lapses_recovered;             /* the daily job must look for early lapses */
    bool read_back;        /* a recovery has made members uncertain (gate/uncertain.h) */
    bool backup_key_saved; /* delete the waiting key after the commit (turn/backup_key.h) */
    bool sweep_more;
    int64_t compact_at_ms; /* when a compaction is due; 0: none is */
    int64_t compact_not_before_ms;
    bool horizon_goes_on; /* the head being applied drops so many tombstones that more follow */
    bool compact_waits;   /* the compaction that is due waits only for those heads */
    unsigned recount[ORIGINS_MAX]; /* by feed: the tiers whose local rows may be damaged */
    bool recount_due;              /* some entry of `recount` is set */
    bool audit[ORIGINS_MAX];       /* by feed: the audit must scan it */
    bool audit_due;                /* an entry has been set since the audit last looked */
    bool dial_due;     /* a dialled link came up or went down, so review the peers */
    int64_t cut_at_ms; /* when to disconnect peers that left the roster; 0: none did */
};

/* Schedule a compaction. Call this when a feed's horizon has moved, or may have moved while the
 * daemon was stopped. */
void pending_work_compact(struct node *node);
/* Schedule this node's next heartbeat for spacing_ms after its last one, unless it is due
 * sooner. */
void pending_work_beat(struct node *node, int64_t spacing_ms);
/* Send the version vector within after_ms. */
void pending_work_vector(struct node *node, int64_t after_ms);
/* Schedule a recount of the local rows of a feed in these tiers. */
void pending_work_recount(struct node *node, uint32_t feed, unsigned tiers);
/* Have the audit scan the members of a feed again. */
void pending_work_audit(struct node *node, uint32_t feed);

#endif
