/* SPDX-License-Identifier: MPL-2.0 */
/* lapse.h - own active members whose expires has passed become lapsed. */
#ifndef CHAPTERD_MEMBERS_LAPSE_H
#define CHAPTERD_MEMBERS_LAPSE_H

#include <stdbool.h>
#include <stdint.h>

#include "daemon/turn/jobs.h"

struct node;

struct lapse {
    uint64_t asked; /* members that the daily job did not lapse without asking; 0: none */
    /* So many will have expired by a day that is less than a week ahead, that it will ask. */
    uint64_t foreseen;
    int32_t foreseen_date;
    uint64_t foreseen_seq; /* of the own feed, when they were counted */
    bool foresee_due;
    int64_t foresee_at_ms; /* not before; 0: they were never counted */
};

struct lapse_result {
    enum status status; /* not OK: it stopped half-way, and may be asked again */
    uint64_t due;
    uint64_t lapsed;
    uint64_t waiting; /* for the operator's word */
};

typedef void lapse_done(struct node *node, void *context, const struct lapse_result *result);

extern const struct job_kind job_lapse;

/* Counts the own active members whose expires has passed, and lapses them if they are few
 * enough or the operator confirmed it.  done is called once that is durable.  REFUSED: the
 * clock is wrong. */
enum status lapse_begin(struct node *node, bool confirmed, lapse_done *done,
                        void *context) MUST_CHECK;
/* The same for a day's count: those who expired before date, if those who did before `ahead`
 * are few enough.  who is for the history, and is kept. */
enum status lapse_begin_day(struct node *node, int32_t date, int32_t ahead, const char *who,
                            lapse_done *done) MUST_CHECK;
/* Keeps `foreseen` up to date. */
void lapse_turn(struct node *node);
int64_t lapse_next_ms(const struct node *node);

#endif
