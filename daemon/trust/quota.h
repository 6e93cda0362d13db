/* SPDX-License-Identifier: MPL-2.0 */
/* quota.h - Enforce the limits on the number and size of a chapter's records.
 *
 * Headquarters sets the limits for each chapter. sync/ and records/apply.c check them before
 * they store that chapter's changes. A violation sets that chapter's over_quota flag, which
 * `status` reports. */
#ifndef CHAPTERD_TRUST_QUOTA_H
#define CHAPTERD_TRUST_QUOTA_H

#include "proto/digest.h"

struct head;
struct node;
struct node_feed;

/* Check whether the head's record count is within the roster's limit, and update over_quota. */
bool quota_allows(struct node *node, struct node_feed *feed, const struct head *head);
/* Return those of the given tiers that exceed the roster's byte limit. Set over_quota if any
 * does. */
unsigned quota_over_bytes(struct node *node, uint32_t index, unsigned tiers,
                          const struct digest_sum sums[TIERS_PUBLISHED]);

#endif
