/* SPDX-License-Identifier: MPL-2.0 */
/* trail_checks.h - Check that a person is in one chapter, or in none after an erasure.
 *
 * audit.c calls this module for all feeds.  The checks read only the signed records of
 * transfers, arrivals, departures and erasures, which every node holds.  HQ reports every
 * finding, and a chapter those that involve it. */
#ifndef CHAPTERD_AUDIT_TRAIL_CHECKS_H
#define CHAPTERD_AUDIT_TRAIL_CHECKS_H

#include "daemon/audit/state.h"

/* Check whether trail_checks_scan() can find anything in the feed. */
bool trail_checks_apply(struct node *node, uint32_t feed);
/* Make the member a suspect if they have a trail, a merged record or an erasure record. */
void trail_checks_scan(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE]);
/* Report a transfer that is stuck.  Call this for all transfers before judging a suspect. */
void trail_checks_transfer(struct node *node, uint32_t feed, const struct change *record);
/* Report a present suspect if they were erased, or have a second record. */
void trail_checks_judge(struct node *node, uint32_t feed, size_t index);

#endif
