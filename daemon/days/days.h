/* SPDX-License-Identifier: MPL-2.0 */
/* days.h - a turn's part in the days: lapse, count, sign, and collect what others signed. */
#ifndef CHAPTERD_DAYS_DAYS_H
#define CHAPTERD_DAYS_DAYS_H

#include "daemon/days/draft.h"

struct node;

struct days {
    enum { DAYS_RESTING, DAYS_LAPSING, DAYS_LAPSED } phase;
    int32_t date;     /* that is being counted */
    uint64_t waiting; /* its expired members that are not lapsed */
    char writer[DRAFT_WRITER_SIZE];
    bool no_drafts;    /* it is known that there are none */
    int32_t denied;    /* the day that HQ last denied, */
    int64_t denied_ms; /* and when, by clock_boot_ms */
};

/* After a turn that failed. */
void days_forget(struct node *node);
/* True if there is more to do at once. */
bool days_turn(struct node *node);
int64_t days_next_ms(struct node *node);
/* Less than a minute after a recovery, a peer may still offer what was signed before it. */
bool days_await_surplus(struct node *node);

#endif
