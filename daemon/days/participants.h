/* SPDX-License-Identifier: MPL-2.0 */
/* participants.h - Choose who takes part in a count date, when HQ opens it. */
#ifndef CHAPTERD_DAYS_PARTICIPANTS_H
#define CHAPTERD_DAYS_PARTICIPANTS_H

#include "proto/members/tally.h"

struct node;

/* Name the chapters (R23.4), the interest groups (R23.23) and the mergers (R23.39) in HQ's own
 * tally.  The lists are valid until the next turn_writer(). */
enum status participants_add(struct node *node, struct tally_record *record) MUST_CHECK;

#endif
