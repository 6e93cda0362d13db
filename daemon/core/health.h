/* SPDX-License-Identifier: MPL-2.0 */
/* health.h - Check whether a chapter complies with the federation's rules.
 *
 * The rules set a minimum number of members, a limit on how many member counts a chapter may
 * miss, and offices that must be filled. control/federation/health.c gathers the facts and
 * calls health_judge(). The check is pure and uses only data that every node holds, so a
 * chapter and headquarters get the same result. Dates are days since 1970.
 *
 * Each past day is judged by the value that the rule had on that day. Changing a rule therefore
 * neither restarts a violation that continues nor backdates a new one. */
#ifndef CHAPTERD_CORE_HEALTH_H
#define CHAPTERD_CORE_HEALTH_H

#include "proto/members/governance.h"

#define HEALTH_DAYS_MAX 4096 /* every count date that a node can hold */
#define HEALTH_NOT_COUNTED UINT64_MAX

struct health_facts {
    int32_t today;
    uint64_t members; /* currently active members */
    struct health_day {
        int32_t date;
        uint64_t members;    /* or HEALTH_NOT_COUNTED */
        bool missed;         /* the chapter signed no count for this date */
    } days[HEALTH_DAYS_MAX]; /* the count dates that included the chapter, newest first */
    size_t day_count;
    struct health_seat {
        bool held;
        int32_t vacated;     /* the date it fell vacant; 0 if it was never held */
    } seats[RULE_SEATS_MAX]; /* the offices that the rules require */
};

enum health_state { HEALTH_GOOD, HEALTH_AT_RISK, HEALTH_FAILING };

struct health {
    enum health_state state;
    int32_t since; /* when the state began; unused for HEALTH_GOOD */
    bool undated;  /* all of the violations are undated */
    struct health_finding {
        bool broken;
        uint64_t found;
        int32_t since; /* the first date on which the rule is known to be broken */
        bool undated;  /* no count date has seen the violation yet, so `since` is today */
    } findings[RULE_KINDS];
};

void health_judge(const struct rules *rules, const struct health_facts *facts,
                  struct health *out_health);

#endif
