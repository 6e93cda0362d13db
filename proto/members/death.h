/* SPDX-License-Identifier: MPL-2.0 */
/* death.h - Read the fact that a member has died, and the mark that dates it (R29.18).
 *
 * The status of such a member is "left", and DEATH_FIELD says why.  A chapter may have a field
 * of its own with that name, so only "yes" and a date count.  daemon/gate/death_rule.h
 * maintains both fields. */
#ifndef CHAPTERD_PROTO_DEATH_H
#define CHAPTERD_PROTO_DEATH_H

#include "proto/record.h"

#define DEATH_FIELD "deceased"
#define DEATH_YES "yes"
#define DEATH_STATUS "deceased" /* a status that can be written, but is never stored */
#define DEATH_MARK_FIELD FIELD_INTERNAL_PREFIX "death"
#define DEATH_MARK_SIZE 40

/* The latest death or correction.  Of two linked records, the one with the newer mark is
 * right. */
struct death_mark {
    uint64_t time_s;           /* when it was recorded; 0: there is no mark */
    enum member_status former; /* the status before the death; NONE after a correction */
    bool from_hq;              /* a chapter has taken it from HQ's record */
};

/* Check whether a text in DEATH_FIELD states a death. */
bool death_is_value(struct slice text);
/* Check whether a member with these texts of the status and of DEATH_FIELD has died. */
bool death_stands(struct slice status, struct slice text);
/* Do the same for the maps of a member's tiers, any of which may be empty. */
bool death_is_in(const struct slice values[TIERS_ALL]);

struct death_mark death_mark_of(struct slice text);
/* Format the mark, and return `out`. */
const char *death_mark_format(struct death_mark mark, char out[DEATH_MARK_SIZE]);
bool death_mark_is_newer(struct death_mark mark, struct death_mark other);

static inline bool death_mark_says_died(struct death_mark mark)
{
    return mark.former != MEMBER_NONE;
}

#endif
