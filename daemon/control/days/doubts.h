/* SPDX-License-Identifier: MPL-2.0 */
/* doubts.h - Find the members whose place in a date's count needs checking.
 *
 * HQ reads them from its counted lists.  review.c adds them up, and "roll.list" names them.
 * Each person has one doubt at most, in the row of one chapter. */
#ifndef CHAPTERD_CONTROL_DAYS_DOUBTS_H
#define CHAPTERD_CONTROL_DAYS_DOUBTS_H

#include "daemon/days/counted_lists.h"
#include "daemon/days/counting.h"

struct doubted {
    enum doubt doubt;
    size_t row;                        /* the participant whom to ask */
    const char *counted_in;            /* the code of the list that has the entry */
    const struct counted_entry *entry; /* valid until the next write */
    const char *also_in;               /* for DOUBT_TWICE, the chapter of the other record */
    bool affects_dues;
};

typedef enum status doubts_visit(void *context, const struct doubted *doubted);

/* Visit them in a fixed order.  A node without lists visits nobody. */
enum status doubts_walk(struct node *node, const struct day *day, doubts_visit *visit,
                        void *context) MUST_CHECK;
/* Return the word that stands for a doubt in replies. */
const char *doubt_name(enum doubt doubt);

#endif
