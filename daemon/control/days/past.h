/* SPDX-License-Identifier: MPL-2.0 */
/* past.h - Report how many members there were on a past date.
 *
 * The figures come from the counts that the chapters signed on that date (tallies).  For a date
 * before the first signed count, they are estimated from the months in which today's members
 * joined.  counts.c calls this for a "counts" request with a date. */
#ifndef CHAPTERD_CONTROL_DAYS_PAST_H
#define CHAPTERD_CONTROL_DAYS_PAST_H

#include "daemon/control/request.h"
#include "daemon/days/homes.h"
#include "daemon/trust/counted.h"
#include "proto/members/tally.h"

struct past {
    uint64_t as_of; /* an estimate is as of the first of the month */
    bool estimated;
    uint64_t chapters, chapters_signed; /* on a count date, excluding HQ */
    uint64_t missing;                   /* chapters for which this node has no figures */
    uint64_t groups, groups_signed;     /* interest groups on a count date */
    bool undivided; /* a tally of an older version has only the number of its linked members */
    uint64_t expired[ORIGINS_MAX]; /* by feed, among the unlinked members */
    struct homes homes;
};

typedef enum status past_visit(void *context, uint32_t feed, enum counted_as as,
                               const struct member_facts *facts, uint64_t count);

/* Visit the members of the request's date, several at a time.  Only active members have a
 * country. */
enum status past_walk(struct request *request, past_visit *visit, void *context,
                      struct past *out) MUST_CHECK;

#endif
