/* SPDX-License-Identifier: MPL-2.0 */
/* home_gathering.h - Gather at HQ the facts from which the homes follow (home_facts.h).
 *
 * home_rule.c calls this module when HQ counts, and for an estimate. */
#ifndef CHAPTERD_DAYS_HOME_GATHERING_H
#define CHAPTERD_DAYS_HOME_GATHERING_H

#include "daemon/days/home_facts.h"

/* Encode the facts as HQ holds them now.  `counting` is for HQ's feed, and has `homes_on`.
 * `out` is a writer on the heap. */
enum status home_gathering_write(struct node *node, const struct counting *counting,
                                 struct mp_writer *out) MUST_CHECK;

#endif
