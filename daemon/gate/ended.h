/* SPDX-License-Identifier: MPL-2.0 */
/* ended.h - Know the day on which a former member's membership ended.
 *
 * That is the expiry date, or the day on which the member left or was lapsed before it.  A row
 * shows this only until its next change, so the gate then keeps a local note.  The retention
 * rule and the dating of a chapter's answer read it. */
#ifndef CHAPTERD_GATE_ENDED_H
#define CHAPTERD_GATE_ENDED_H

#include "daemon/own/write.h"

struct ended {
    int32_t day;
    int32_t entered;   /* this node had the facts behind `day` by this date, */
    uint64_t seq;      /* and by this change */
    uint64_t status_s; /* the status has not changed since this time */
};

/* Check whether a value of tier federation has the status lapsed or left. */
bool ended_is_former(struct slice value);
/* Describe a stored former member.  `changed` is a credible date of the change `seq`. */
struct ended ended_of(struct node *node, const uint8_t id[ID_SIZE],
                      const struct slice values[TIERS_ALL], uint64_t seq, int32_t changed);
/* Check whether the day was long past when it was entered, so that it may be a mistake. */
bool ended_is_backdated(struct ended ended);
/* Follow the change in the scratch area, which has been stored. */
enum status ended_note(struct node *node, const struct write_op *op,
                       const struct write_result *result) MUST_CHECK;

#endif
