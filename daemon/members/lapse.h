/* SPDX-License-Identifier: MPL-2.0 */
/* lapse.h - Mark this chapter's members as lapsed when their membership has expired.
 *
 * The work runs as a background job.  It starts once a day, and when the operator runs
 * `chapterctl members lapse`.  It also starts on each day of an official member count (a count
 * date).  lapse_rule.h decides who lapses. */
#ifndef CHAPTERD_MEMBERS_LAPSE_H
#define CHAPTERD_MEMBERS_LAPSE_H

#include <stdbool.h>
#include <stdint.h>

#include "chapterd/limits.h"
#include "daemon/own/lapse_rule.h"
#include "daemon/turn/jobs.h"

struct change;
struct node;
struct provisional;

#define LAPSE_LISTED_MAX 500

struct lapse {
    /* The date for which a job last applied the rule, other than for a count. */
    int32_t applied;
    uint64_t in_grace; /* expired members whose grace period is not over */
    /* The number of members who will lapse by a count date in the coming week; 0 if few. */
    uint64_t foreseen;
    int32_t foreseen_date; /* that count date; 0 if there is none */
    int32_t
        suggested_ends;   /* for a chapter without a membership year: see struct lapse_habit */
    bool survey_due;      /* the figures must be recomputed */
    int64_t survey_at_ms; /* earliest time to recompute them; 0 before the first time */
};

struct lapse_result {
    enum status status;  /* not OK: the job stopped partway and may be started again */
    uint64_t due;        /* active members whose membership and grace period had ended */
    uint64_t lapsed;     /* expired members whom the job has made inactive */
    uint64_t taken_back; /* members who had lapsed by a clock that was ahead */
    uint64_t in_grace; /* active members whose membership had ended, but not the grace period */
    uint64_t bulk;     /* the bulk change that records confirmed lapses; 0 if none */
    uint64_t bulk_s;   /* its time */
};

/* What the operator asks for. */
struct lapse_order {
    const char *confirmed_by; /* not NULL: include the lapses that wait after a restore */
    /* Not NULL: change nothing, and store the first LAPSE_LISTED_MAX ids here instead. */
    uint8_t (*listed)[ID_SIZE];
};

typedef void lapse_done(struct node *node, void *context, const struct lapse_result *result);

extern const struct job_kind job_lapse;

/* Lapse the members who are due today.  `done` is called once the result is durable.  Returns
 * REFUSED if the clock is wrong. */
enum status lapse_begin(struct node *node, struct lapse_order order, lapse_done *done,
                        void *context) MUST_CHECK;
/* Lapse the members who are due on the count date `date`.  `who` is the author for the history,
 * and must outlive the job.  With `provisional`, note each lapse so that it can be undone. */
enum status lapse_begin_day(struct node *node, int32_t date, bool provisional, const char *who,
                            lapse_done *done) MUST_CHECK;
/* Undo a provisional lapse.  Later edits of the member's other fields stay. */
enum status lapse_take_back(struct node *node, const struct provisional *lapse,
                            const char *who) MUST_CHECK;
/* Let the daily job run again if a row that a recovery brought back may have lapsed early. */
enum status lapse_recover(struct node *node, const struct change *row) MUST_CHECK;
/* Check whether a job is reading the members.  No member may be rewritten meanwhile, because
 * the row would move to the end of the feed, where the job misses it.  On a full disk, this is
 * false, so that a removal can make room. */
bool lapse_is_running(const struct node *node);
/* Check whether an edit must wait for today's lapses, and start them if so.  A node that was
 * running at midnight has made them first, and the edit could change their outcome. */
bool lapse_holds(struct node *node);
/* Check whether the survey (own/lapse_survey.h) is up to date.  If not, let it go on without a
 * pause, because a request is waiting. */
bool lapse_hurry_survey(struct node *node);
/* Keep the figures in `struct lapse` up to date. */
void lapse_turn(struct node *node);
int64_t lapse_next_ms(const struct node *node);

#endif
