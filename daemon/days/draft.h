/* SPDX-License-Identifier: MPL-2.0 */
/* draft.h - the own figures of a day, from their count until they are signed or found early. */
#ifndef CHAPTERD_DAYS_DRAFT_H
#define CHAPTERD_DAYS_DRAFT_H

#include "proto/tally.h"

struct node;

#define DRAFT_WRITER "count of "
#define DRAFT_WRITER_SIZE (sizeof DRAFT_WRITER + DATE_TEXT_SIZE)

/* Who made a day's lapses, for the history; returns out. */
const char *draft_writer(int32_t date, char out[DRAFT_WRITER_SIZE]);

/* Counts the own feed as it stands.  waiting: expired members that are not lapsed.  at_most_s:
 * the figures are known to be of no later moment, whatever the own clock says. */
enum status draft_make(struct node *node, int32_t date, uint64_t waiting,
                       uint64_t at_most_s) MUST_CHECK;
/* Signs it, and puts it in the feed under a head of its own.  NOT_FOUND: there is none.
 * TOO_LARGE: the feed has no room, and nothing was done. */
enum status draft_sign(struct node *node, int32_t date) MUST_CHECK;
/* Forgets those that will never be signed.  *out_left: there are others. */
enum status draft_sweep(struct node *node, bool *out_left) MUST_CHECK;
/* When this directory last began an epoch after a recovery, by its clock; 0: never. */
uint64_t draft_recovered_s(struct node *node);

#endif
