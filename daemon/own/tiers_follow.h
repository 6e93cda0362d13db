/* SPDX-License-Identifier: MPL-2.0 */
/* tiers_follow.h - records that were written by other choices of tiers than are in force. */
#ifndef CHAPTERD_OWN_TIERS_FOLLOW_H
#define CHAPTERD_OWN_TIERS_FOLLOW_H

#include "proto/record.h"

struct tier_config;
struct node;

/* Moves fields of a member that go further than the chapter chose, and never one further than
 * it goes now.  A value of size 0: there is none.  out_values point into buffers or values. */
enum status tiers_follow_narrow(const struct tier_config *tier_config,
                                const struct slice values[TIERS_ALL],
                                uint8_t (*buffers)[RECORD_SIZE_MAX],
                                struct slice out_values[TIERS_ALL]) MUST_CHECK;
/* After the own feed was fetched back up to closed_seq: this directory may have older choices
 * than that feed was written by, or none.  If records after from_seq are new to it, a field
 * goes only as far as the feed shows:
 * 1. to tier hq alone, if one of those records has it there alone;
 * 2. to tier chapter, if no member has it in a published tier.
 * The operator is told. */
enum status tiers_follow(struct node *node, uint64_t from_seq, uint64_t closed_seq) MUST_CHECK;

#endif
