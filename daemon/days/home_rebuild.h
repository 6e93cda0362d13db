/* SPDX-License-Identifier: MPL-2.0 */
/* home_rebuild.h - Gather the facts for the homes again, after a restore has lost them.
 *
 * HQ's members may have changed since it counted them, so the facts are checked against its
 * signed tally (R23.40).  They are not stored, because each chapter that reconnects can bring
 * back more of HQ's records.  home_notes.c calls this module when a date is to be closed. */
#ifndef CHAPTERD_DAYS_HOME_REBUILD_H
#define CHAPTERD_DAYS_HOME_REBUILD_H

#include "daemon/days/home_rule.h"
#include "proto/members/day.h"

/* Fill in the facts of a zeroed rule, by the tallies that apply to `day`.  `rows` has
 * ORIGINS_MAX zeroed writers, into which the facts will point.  Returns MISMATCH if HQ's
 * members are not those of `opening`.  Otherwise `*out_is_sure` is false if a change since the
 * count may have moved a home. */
enum status home_rebuild(struct node *node, const struct day *day,
                         const struct tally_record *opening, struct home_rule *rule,
                         struct mp_writer *rows, bool *out_is_sure) MUST_CHECK;

#endif
