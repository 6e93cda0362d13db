/* SPDX-License-Identifier: MPL-2.0 */
/* sim_days.h - Simulate midnights, when chapters sign their member counts.
 *
 * The simulator keeps its own record of the true counts.  During a run and at its end, it
 * compares them with what the nodes have signed. */
#ifndef CHAPTERD_SIM_SIM_DAYS_H
#define CHAPTERD_SIM_SIM_DAYS_H

#include "daemon/io/store.h"
#include "daemon/own/year.h"
#include "proto/members/tally.h"
#include "tests/sim/sim_plan.h"

struct node;

#define SIM_FOLLOWERS_MAX 128
#define SIM_DAYS 2 /* a run begins on 2026-09-21 */
extern const int32_t sim_dates[SIM_DAYS];

struct sim_truth {
    struct figures figures;
    uint64_t expired;       /* active members who expired before the date */
    uint32_t linked_lapses; /* individuals with a link who lapse at this midnight */
    /* The active linked members in `figures`, who may follow HQ before the count. */
    struct sim_follower {
        uint8_t id[ID_SIZE];
        struct member_facts facts;
        bool expired;
        enum member_status status; /* with which they followed */
        uint64_t seq;              /* of that change, or 0 */
    } followers[SIM_FOLLOWERS_MAX];
    size_t follower_count;
};

/* Compute the tally that the node's members must give on the date (sim_days_model.c). */
void sim_days_count(struct node *node, int32_t date, struct sim_truth *out);
/* Note the members who have followed a record at HQ that had ended by the date (R23.8). */
void sim_days_follow(struct node *node, int32_t date, struct sim_truth *truth);
/* Return the grace period that some seeds give to every node, or YEAR_NO_GRACE. */
int32_t sim_days_grace(void);
/* Store that period in a new directory, as the conversion of an old store does. */
void sim_days_store_grace(struct store_txn *txn);

extern bool sim_days_always; /* in every plan, not in one of three */

/* Adds days to a plan that is drawn otherwise, by dice of their own (sim_days_plan.c). */
void sim_days_draw(struct sim_plan *plan, uint64_t allowed);
void sim_days_forget(void); /* a new run */
void sim_days_act(const struct sim_action *action);
/* When the member that a writer's value stands for expires; NULL: never. */
const char *sim_days_expires(uint32_t value);
void sim_days_check(int index); /* after each turn, and each start */
void sim_days_help(void);       /* HQ's operator, once the faults are over */
bool sim_days_settled(void);
void sim_days_check_final(void);

#endif
