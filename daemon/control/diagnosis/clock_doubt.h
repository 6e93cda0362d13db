/* SPDX-License-Identifier: MPL-2.0 */
/* clock_doubt.h - Explain why this node does not trust its clock, for `status` and `doctor`. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_CLOCK_DOUBT_H
#define CHAPTERD_CONTROL_DIAGNOSIS_CLOCK_DOUBT_H

#include <stdbool.h>

struct finding;
struct node;
struct request;

#define CLOCK_DOUBT_REMEDY                                                                     \
    "timedatectl   (correct the clock if it is wrong. If it is right, run chapterctl clock "   \
    "confirm DATE with today's date in UTC.)"

/* Describe a disagreement about the time that needs the operator. Return false if there is
 * none, or if the peers have had no time to answer. */
bool clock_doubt_find(struct node *node, struct finding *out);
/* Check whether a request that needs the date should be parked, because a peer may be about to
 * confirm the clock.  If so, set its due time.  The wait ends before a client's timeout. */
bool clock_doubt_parks(struct request *request);

#endif
