/* SPDX-License-Identifier: MPL-2.0 */
/* past.h - the members of a date, for `counts`: by its tallies, or before the first of all by
 * the months of joining. */
#ifndef CHAPTERD_CONTROL_DAYS_PAST_H
#define CHAPTERD_CONTROL_DAYS_PAST_H

#include "daemon/control/request.h"
#include "daemon/days/joined.h"

struct past {
    uint64_t as_of; /* an estimate is of the first of the month */
    bool estimated;
    uint64_t chapters, chapters_signed; /* of a day; HQ is not among them */
};

/* Of the request's date.  Only active members have a country. */
enum status past_walk(struct request *request, joined_visit *visit, void *context,
                      struct past *out) MUST_CHECK;

#endif
