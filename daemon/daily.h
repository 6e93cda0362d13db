/* SPDX-License-Identifier: MPL-2.0 */
/* daily.h - Run the node's daily maintenance.
 *
 * Once a day, this module marks members as lapsed if their membership has expired.  It also
 * erases the former members who are due, removes old invitations, history entries, import
 * records and import reviews, and lets the markers of long-removed records (tombstones) expire.
 * node_turn() calls it in every iteration of the event loop to check whether the work is
 * due. */
#ifndef CHAPTERD_DAILY_H
#define CHAPTERD_DAILY_H

#include <stdbool.h>
#include <stdint.h>

struct node;

struct daily {
    int64_t at_ms;
    unsigned steps;      /* today_steps() when the clock was last trusted */
    int32_t date;        /* of the last run; 0: none */
    bool lapses_waiting; /* the last run could not make today's lapses */
};

void daily_turn(struct node *node);
int64_t daily_next_ms(const struct node *node);

#endif
