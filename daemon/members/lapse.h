/* SPDX-License-Identifier: MPL-2.0 */
/* lapse.h - Mark this chapter's members as lapsed when their membership has expired.
 *
 * The work runs as a background job.  It starts once a day, and when the operator runs
 * `chapterctl members lapse`.  It also starts on each day of an official member count (a count
 * date).  If unusually many memberships have expired, the job changes nothing until the
 * operator confirms. */
#ifndef CHAPTERD_MEMBERS_LAPSE_H
#define CHAPTERD_MEMBERS_LAPSE_H

#include <stdbool.h>
#include <stdint.h>

#include "daemon/turn/jobs.h"

struct node;

struct lapse {
    /* The number of expired members that the operator has been asked to confirm; 0 if none. */
    uint64_t asked;
    /* The number of members who will have expired by a count date in the coming week, if they
     * are enough to need confirmation.  Otherwise 0. */
    uint64_t foreseen;
    int32_t foreseen_date; /* that count date */
    uint64_t foreseen_seq; /* this node's newest change when `foreseen` was computed */
    bool foresee_due;      /* `foreseen` must be recomputed */
    int64_t foresee_at_ms; /* earliest time to recompute it; 0 before the first time */
};

struct lapse_result {
    enum status status; /* not OK: the job stopped partway and may be started again */
    uint64_t due;       /* active members whose membership had expired */
    uint64_t lapsed;    /* members that the job marked as lapsed */
    uint64_t waiting;   /* equals `due` if the operator must confirm first, otherwise 0 */
};

typedef void lapse_done(struct node *node, void *context, const struct lapse_result *result);

extern const struct job_kind job_lapse;

/* Count the active members who have expired, and lapse them if they are few or `confirmed` is
 * set.  `done` is called once the result is durable.  Returns REFUSED if the clock is wrong. */
enum status lapse_begin(struct node *node, bool confirmed, lapse_done *done,
                        void *context) MUST_CHECK;
/* Lapse the members who expired before the count date `date`.  `ahead` is the same date or a
 * later one.  If unusually many memberships expire before `ahead`, lapse no one and ask for
 * confirmation.  `who` is the author for the history, and must outlive the job. */
enum status lapse_begin_day(struct node *node, int32_t date, int32_t ahead, const char *who,
                            lapse_done *done) MUST_CHECK;
/* Keep `foreseen` up to date. */
void lapse_turn(struct node *node);
int64_t lapse_next_ms(const struct node *node);

#endif
