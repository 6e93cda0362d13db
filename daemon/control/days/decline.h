/* SPDX-License-Identifier: MPL-2.0 */
/* decline.h - Find the chapters that have lost many members before a count date.
 *
 * A chapter whose secretary has stopped entering payments signs a correct count of too few
 * members.  Only its earlier counts show that.  review.c asks here. */
#ifndef CHAPTERD_CONTROL_DAYS_DECLINE_H
#define CHAPTERD_CONTROL_DAYS_DECLINE_H

#include "proto/members/day.h"

struct node;

struct decline {
    enum {
        DECLINE_NONE,
        DECLINE_SHRANK, /* over a quarter below its highest count of the last year */
        DECLINE_LAPSED  /* many members have just lapsed, even if others have joined */
    } reason;
    int32_t since;        /* the count date that is compared; 0 if none has members */
    uint64_t before, now; /* the members on both dates, by home */
    uint32_t lost[KINDS]; /* the net loss, or those who have lapsed */
};

/* Fill in one element of `out` for each participant of the date. */
enum status decline_find(struct node *node, const struct day *day,
                         struct decline *out) MUST_CHECK;

#endif
