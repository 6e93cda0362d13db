/* SPDX-License-Identifier: MPL-2.0 */
/* health.h - does a chapter keep the federation's rules?  Pure, and of nothing but what every
 * node holds, so that the chapter finds what HQ finds.  Dates are days since 1970. */
#ifndef CHAPTERD_CORE_HEALTH_H
#define CHAPTERD_CORE_HEALTH_H

#include "proto/seats.h"

#define HEALTH_DAYS_MAX 40 /* three years of days that count */
#define HEALTH_NOT_COUNTED UINT64_MAX

struct health_facts {
    int32_t today;
    uint64_t members; /* active, now */
    struct health_day {
        int32_t date;
        uint64_t members;    /* HEALTH_NOT_COUNTED */
        bool missed;         /* the chapter did not sign it */
    } days[HEALTH_DAYS_MAX]; /* that it was in, the newest first */
    size_t day_count;
    struct health_seat {
        bool held;
        int32_t vacated;     /* 0: nobody ever held it */
    } seats[RULE_SEATS_MAX]; /* those of the rules */
};

enum health_state { HEALTH_GOOD, HEALTH_AT_RISK, HEALTH_FAILING };

struct health {
    enum health_state state;
    int32_t since; /* unless it is good */
    struct health_finding {
        bool broken;
        uint64_t found;
        int32_t since; /* it is known to be broken */
    } findings[RULE_KINDS];
};

void health_judge(const struct rules *rules, const struct health_facts *facts,
                  struct health *out_health);

#endif
