/* SPDX-License-Identifier: MPL-2.0 */
/* homes.h - Divide the federation's members among the chapters, so that the rows add up.
 *
 * A person who joined at HQ is shown in their home chapter, or at HQ if they have none.  A
 * count date goes by its shares.  For today's figures, HQ goes by the field "home" of its own
 * records.  A chapter cannot see that field, and goes by the chapters' labels. */
#ifndef CHAPTERD_DAYS_HOMES_H
#define CHAPTERD_DAYS_HOMES_H

#include "daemon/turn/feed_basis.h"
#include "proto/members/day.h"

struct node;

struct homes {
    /* By feed, what to add to its unlinked members.  HQ's figures are negative. */
    int64_t moved[ORIGINS_MAX][KINDS];
    int64_t expired[ORIGINS_MAX]; /* like `moved` */
};

struct headcount {
    uint32_t active[KINDS];
    uint32_t expired;
};

/* Today's figures of a feed that the census lacks, kept until the feed or the day changes. */
struct feed_survey {
    struct feed_basis basis;
    uint64_t seq[TIERS_PUBLISHED];
    int32_t date;
    struct headcount unlinked;
    struct headcount labeled; /* the linked members with the label "home" */
};

struct surveys {
    struct feed_survey by_feed[ORIGINS_MAX];
    struct headcount by_home[ORIGINS_MAX]; /* at HQ, part of the survey of its own feed */
};

const struct feed_survey *homes_survey(struct node *node, uint32_t feed);
void homes_today(struct node *node, struct homes *out);
void homes_on_date(struct node *node, const struct day *day, struct homes *out);

#endif
