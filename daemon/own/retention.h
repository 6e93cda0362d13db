/* SPDX-License-Identifier: MPL-2.0 */
/* retention.h - Store the retention rule, which erasure/former_rule.h applies. */
#ifndef CHAPTERD_OWN_RETENTION_H
#define CHAPTERD_OWN_RETENTION_H

#include "proto/base/mp.h"

struct node;

#define FORMER_YEARS_MAX 100

struct former_rule {
    uint64_t years; /* 0: the rule is off */
    uint64_t epoch;
    uint64_t confirmed_seq; /* the operator saw a preview of the records up to here */
    uint64_t applied;       /* the date on which the job last finished; 0: it has not */
    uint64_t erased;        /* members erased since the rule was set */
    uint64_t unconfirmed;   /* members that the last job left for the operator to confirm */
    uint64_t agreed; /* 0: an older version set the rule, and counted from the last change */
};

enum status retention_get(struct node *node, struct former_rule *out_rule) MUST_CHECK;
enum status retention_put(struct node *node, const struct former_rule *rule) MUST_CHECK;

#endif
