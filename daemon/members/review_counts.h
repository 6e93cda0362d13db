/* SPDX-License-Identifier: MPL-2.0 */
/* review_counts.h - Count the rows that wait for a review, for "status" and for a tally. */
#ifndef CHAPTERD_MEMBERS_REVIEW_COUNTS_H
#define CHAPTERD_MEMBERS_REVIEW_COUNTS_H

#include <stdint.h>

struct node;

struct review_counts {
    uint64_t applicants; /* from HQ */
    uint64_t rows;       /* of lists */
    uint64_t counted;    /* those among `rows` whose answer could change a count */
};

/* Read the whole queue, but no member.  A row that cannot be read ends the count. */
struct review_counts review_counts_get(struct node *node);

#endif
