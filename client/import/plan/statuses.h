/* SPDX-License-Identifier: MPL-2.0 */
/* statuses.h - Look up which status the daemon will give to an imported row.
 *
 * The daemon decides how a status follows the expiry date.  An import fetches the daemon's
 * answers once, with "members.status_rule", and plan.c looks each row up for the preview.  The
 * module does no I/O. */
#ifndef CHAPTERCTL_STATUSES_H
#define CHAPTERCTL_STATUSES_H

#include "proto/members/merge_rule.h"

#define STATUSES_CASES_MAX 256

/* What a row with an expiry date says about a member. */
struct status_row {
    enum member_status was;   /* NONE for a new member */
    enum member_status given; /* NONE if the row has no status */
    bool date_changed;
};

/* A zeroed struct has no cases. */
struct statuses {
    int32_t today;      /* the daemon's date; 0 if it is unknown */
    int32_t joined_max; /* a member with a later join date waits for it; 0 if it is unknown */
    size_t count;
    struct status_case {
        struct status_row row;
        int32_t from, until; /* the expiry dates that the case covers */
        enum member_status status;
    } cases[STATUSES_CASES_MAX];
};

/* Read the daemon's reply.  Return false if it is malformed. */
bool statuses_read(struct slice reply, struct statuses *out_statuses);
/* Return the status that the expiry date brings about, or NONE if the date has no effect. */
enum member_status statuses_find(const struct statuses *statuses, struct status_row row,
                                 int32_t expires);
/* Check whether an active member with this join date is stored as pending. */
bool statuses_joins_later(const struct statuses *statuses, struct slice joined);
/* Return the dates by which the daemon judges a term, as its cases show them. */
struct merge_dates statuses_dates(const struct statuses *statuses);

#endif
