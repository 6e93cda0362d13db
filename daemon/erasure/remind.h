/* SPDX-License-Identifier: MPL-2.0 */
/* remind.h - Carry out the erasures that the member's chapter cannot carry out itself.
 *
 * That chapter may have forgotten the erasure in a restore, or be revoked or offline.  A pass
 * collects the other nodes' reminders (records/reminders.h), publishes this node's, and then
 * looks for the members.  node_turn() runs it in slices, at startup and whenever a record about
 * an erasure, an arrival or a chapter has been stored. */
#ifndef CHAPTERD_ERASURE_REMIND_H
#define CHAPTERD_ERASURE_REMIND_H

#include "daemon/io/store.h"

struct node;

struct remind {
    int stage;                   /* the stage of the current pass, from 1; 0 between passes */
    uint32_t feed;               /* the feed that the stage is reading */
    uint8_t after[ID_SIZE];      /* the last id that it has read there */
    char cursor[META_NAME_SIZE]; /* the last reminder that it has read */
    bool any_proven;             /* the pass has met a proven reminder */
    bool has_run;                /* a pass has ended since the daemon started */
    size_t reads;
    int64_t at_ms; /* the earliest time for the next slice */
};

void remind_turn(struct node *node);
int64_t remind_next_ms(const struct node *node);
/* Start the pass again, because a turn was dropped. */
void remind_restart(struct node *node);

#endif
