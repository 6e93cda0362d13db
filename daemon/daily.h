/* SPDX-License-Identifier: MPL-2.0 */
/* daily.h - what is due every day: lapses, old invitations, old history, old removals. */
#ifndef CHAPTERD_DAILY_H
#define CHAPTERD_DAILY_H

#include <stdint.h>

struct node;

struct daily {
    int64_t at_ms;
};

void daily_turn(struct node *node);
int64_t daily_next_ms(const struct node *node);

#endif
