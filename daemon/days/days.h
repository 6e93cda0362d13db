/* SPDX-License-Identifier: MPL-2.0 */
/* days.h - Count this chapter's members on each count date, and sign the count.
 *
 * A count date is a day on which all chapters count their members, for example for dues or an
 * election.  This module marks expired members as lapsed, counts the rest, signs the count (the
 * tally) and collects the tallies of other chapters.  node_turn() calls it in every iteration
 * of the event loop. */
#ifndef CHAPTERD_DAYS_DAYS_H
#define CHAPTERD_DAYS_DAYS_H

#include "daemon/days/draft.h"
#include "daemon/days/settle.h"

struct node;

struct days {
    enum { DAYS_RESTING, DAYS_LAPSING, DAYS_LAPSED } phase;
    int32_t date;     /* the count date being counted */
    uint64_t waiting; /* expired members who are still active */
    bool provisional; /* the date is not known to have begun */
    char writer[DRAFT_WRITER_SIZE];
    bool no_drafts;     /* there are known to be no drafts */
    int32_t denied;     /* the count date that HQ last denied having reached (R23.7) */
    int64_t denied_ms;  /* when it did, by clock_boot_ms() */
    int32_t awaited;    /* the count date whose opening this chapter last waited for */
    int64_t awaited_ms; /* since when */
    struct settle settle;
    bool settling;    /* edits wait for `settle` */
    bool results_due; /* second_result.h has yet to look at the new records */
};

/* Discard cached state after a failed turn. */
void days_forget(struct node *node);
/* Do the work that is due.  Returns true if there is more to do immediately. */
bool days_turn(struct node *node);
int64_t days_next_ms(struct node *node);

#endif
