/* SPDX-License-Identifier: MPL-2.0 */
/* collect.h - Validate the chapters' signed member counts (tallies) and record them.
 *
 * When a tally arrives, this module checks its signature, compares it with this node's copy of
 * the chapter's members and saves it in the ledger (ledger.h).  days.c calls it in every turn,
 * and result.c calls it after HQ has declared or closed a count date. */
#ifndef CHAPTERD_DAYS_COLLECT_H
#define CHAPTERD_DAYS_COLLECT_H

#include "chapterd/status.h"

struct node;

/* Process some of the feeds that have pending tallies, and unmark those that are finished. */
enum status collect_turn(struct node *node) MUST_CHECK;

#endif
