/* SPDX-License-Identifier: MPL-2.0 */
/* collect.h - tallies that have arrived are judged, compared and put in the ledger. */
#ifndef CHAPTERD_DAYS_COLLECT_H
#define CHAPTERD_DAYS_COLLECT_H

#include "chapterd/status.h"

struct node;

/* Looks at some of the feeds that are on the agenda, and takes those off that are done. */
enum status collect_turn(struct node *node) MUST_CHECK;

#endif
