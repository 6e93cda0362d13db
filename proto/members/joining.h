/* SPDX-License-Identifier: MPL-2.0 */
/* joining.h - Tell a member who waits for their join date from an applicant.
 *
 * Tallies are sums by status, so both are stored as pending.  Only the first has a mark, which
 * daemon/gate/joining.h maintains.  In a list, such a member is active and has a join date in
 * the future. */
#ifndef CHAPTERD_PROTO_JOINING_H
#define CHAPTERD_PROTO_JOINING_H

#include "proto/record.h"

#define JOINING_FIELD FIELD_INTERNAL_PREFIX "joining"

/* Check whether a member waits, given a map of fields such as the value of tier federation. */
static inline bool joining_waits(struct slice fields)
{
    return mp_map_get(fields, JOINING_FIELD).size != 0 &&
           member_status_of(mp_map_text(fields, "status")) == MEMBER_PENDING;
}

/* Return the status that a list has for a member, given the texts of the two fields. */
static inline struct slice joining_listed_status(struct slice status, struct slice mark)
{
    return mark.size != 0 && member_status_of(status) == MEMBER_PENDING
               ? slice_of_text("active")
               : status;
}

#endif
