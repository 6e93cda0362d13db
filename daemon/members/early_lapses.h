/* SPDX-License-Identifier: MPL-2.0 */
/* early_lapses.h - Find the members whom the daemon lapsed while its clock was ahead (R23.8).
 *
 * Such a lapse is dated in the future once the clock is right again, and the history names its
 * author.  Each job of lapse.c reads the history, and then asks about every lapsed member. */
#ifndef CHAPTERD_MEMBERS_EARLY_LAPSES_H
#define CHAPTERD_MEMBERS_EARLY_LAPSES_H

#include "daemon/own/id_table.h"
#include "daemon/own/lapse_rule.h"

struct node;

/* Set `today`, and leave the rest zeroed. */
struct early_lapses {
    struct lapse_rule today; /* its date is 0 if the clock is in doubt, and nothing is found */
    uint64_t reached;        /* the last history entry that was read */
    bool complete;
    struct id_table authors; /* member with a change dated in the future -> who lapsed them */
};

/* Read a slice of the history.  Returns AGAIN until all is read. */
enum status early_lapses_read(struct node *node, struct early_lapses *early) MUST_CHECK;
/* Get the end date of this node's member whose lapse must be taken back.  Returns NOT_FOUND for
 * any other row. */
enum status early_lapses_find(struct node *node, const struct early_lapses *early,
                              const struct change *row, int32_t *out_expires) MUST_CHECK;
/* Check whether a row is a lapsed member whose last change is dated after that day. */
bool early_lapses_is_suspect(const struct change *row, int32_t date);
void early_lapses_done(struct early_lapses *early);

#endif
