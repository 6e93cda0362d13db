/* SPDX-License-Identifier: MPL-2.0 */
/* hints.h - "I have this head", for those who take its origin's events elsewhere (R11.1). */
#ifndef CHAPTERD_SYNC_HINTS_H
#define CHAPTERD_SYNC_HINTS_H

#include "daemon/core/replica.h"

struct node;

struct hints {
    struct hinted {
        struct replica_claim head; /* the newest that was hinted at, */
        uint32_t peer;             /* and by whom */
        uint64_t from_seq;         /* where the feed stood when the wait began */
        int64_t until_ms;          /* so long its events are waited for; 0: they are not */
    } of[ORIGINS_MAX];             /* by feed */
};

/* A hint came at a verified head that this node lacks. */
void hints_note(struct node *node, uint32_t peer, uint32_t index, const struct head *head);
/* Sends the hints that are due, and fetches what was waited for in vain. */
void hints_turn(struct node *node);
int64_t hints_next_ms(const struct node *node);

#endif
