/* SPDX-License-Identifier: MPL-2.0 */
/* tiers_follow.h - Keep a recovery from sharing member fields more widely than the chapter
 * chose.
 *
 * After a restore from a backup, the records and the settings for who may see each field
 * (tiers) may date from different times.  reissue.c calls this module to apply the current
 * settings to old records.  rejoin.c calls it to tighten old settings if newer records share a
 * field less widely. */
#ifndef CHAPTERD_MEMBERS_TIERS_FOLLOW_H
#define CHAPTERD_MEMBERS_TIERS_FOLLOW_H

#include "proto/record.h"

struct tier_config;
struct node;

/* Move each field that is shared more widely than the chapter chose into the chosen tier.  No
 * field is ever shared more widely than before.  A value of size 0 is absent.  `out_values`
 * point into `buffers` or `values`. */
enum status tiers_follow_narrow(const struct tier_config *tier_config,
                                const struct slice values[TIERS_ALL],
                                uint8_t (*buffers)[RECORD_SIZE_MAX],
                                struct slice out_values[TIERS_ALL]) MUST_CHECK;
/* Infer tier settings after this node's feed has been fetched back up to `closed_seq`.  The
 * directory may have older settings than the feed was written with, or none.  If records after
 * `from_seq` are new to the directory, a field is restricted to what the feed shows:
 * 1. to tier hq, if one of those records has it only there;
 * 2. to tier chapter, if no member has it in a published tier.
 * The operator is notified.  A preset that the feed names is applied first. */
enum status tiers_follow(struct node *node, uint64_t from_seq, uint64_t closed_seq) MUST_CHECK;

#endif
