/* SPDX-License-Identifier: MPL-2.0 */
/* collect.h - Validate the chapters' signed member counts (tallies) and record them.
 *
 * When a tally arrives, this module checks its signature, compares it with this node's copy of
 * the chapter's members and saves it permanently (ledger.h).  days.c calls it in every
 * iteration of the event loop.  result.c calls it after headquarters has scheduled a count or
 * signed the result of one. */
#ifndef CHAPTERD_DAYS_COLLECT_H
#define CHAPTERD_DAYS_COLLECT_H

#include "chapterd/status.h"

struct node;

/* Process some of the feeds that have pending tallies, and unmark those that are finished. */
enum status collect_turn(struct node *node) MUST_CHECK;

#endif
