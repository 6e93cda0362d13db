/* SPDX-License-Identifier: MPL-2.0 */
/* tiers_narrow.h - Keep a recovery from sharing member fields more widely than the chapter
 * chose.
 *
 * After a restore from a backup, the records and the settings for who may see each field
 * (tiers) may date from different times.  reissue.c calls this module to apply the current
 * settings to old records. */
#ifndef CHAPTERD_MEMBERS_TIERS_NARROW_H
#define CHAPTERD_MEMBERS_TIERS_NARROW_H

#include "proto/record.h"

struct tier_config;

/* Move each field that is shared more widely than the chapter chose into the chosen tier.  No
 * field is ever shared more widely than before.  A field that does not fit goes into a narrower
 * tier, and if none has room, it is left out with a warning in the log.  A value of size 0 is
 * absent.  `out_values` point into `buffers`. */
enum status tiers_narrow(const struct tier_config *tier_config,
                         const struct slice values[TIERS_ALL],
                         uint8_t (*buffers)[RECORD_SIZE_MAX],
                         struct slice out_values[TIERS_ALL]) MUST_CHECK;

#endif
