/* SPDX-License-Identifier: MPL-2.0 */
/* homes.h - Divide the federation's members among the chapters, so that the rows add up.
 *
 * A person who joined at HQ is shown in their home chapter, or at HQ if they have none.  A
 * count date goes by its shares.  Today's figures go by the labels, which every node can
 * see. */
#ifndef CHAPTERD_DAYS_HOMES_H
#define CHAPTERD_DAYS_HOMES_H

#include "daemon/turn/feed_basis.h"
#include "proto/members/day.h"

struct node;

struct homes {
    /* By feed, what to add to its unlinked members.  HQ's figures are negative. */
    int64_t moved[ORIGINS_MAX][KINDS];
    uint32_t left[KINDS];         /* HQ's members who have not been moved */
    int64_t expired[ORIGINS_MAX]; /* like `moved` */
    uint32_t expired_left;
};

/* Today's figures of a feed that the census lacks, kept until the feed or the day changes. */
struct feed_survey {
    struct feed_basis basis;
    uint64_t seq[TIERS_PUBLISHED];
    int32_t date;
    uint32_t unlinked[KINDS], home[KINDS];
    uint32_t unlinked_expired, home_expired;
};

struct surveys {
    struct feed_survey by_feed[ORIGINS_MAX];
};

const struct feed_survey *homes_survey(struct node *node, uint32_t feed);
void homes_today(struct node *node, struct homes *out);
void homes_on_date(struct node *node, const struct day *day, struct homes *out);

#endif
