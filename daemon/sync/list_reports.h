/* SPDX-License-Identifier: MPL-2.0 */
/* list_reports.h - Tell HQ when this chapter's source was last read (R27.1).
 *
 * The report is part of the flags of every summary to HQ.  It therefore takes no sequence
 * number and no message of its own, and a lost report is replaced in the next round.  HQ keeps
 * the reports only in its store, so a restart changes no answer. */
#ifndef CHAPTERD_SYNC_LIST_REPORTS_H
#define CHAPTERD_SYNC_LIST_REPORTS_H

#include "daemon/records/list_source.h"

/* Return this node's report as bits of a summary's flags. */
uint64_t list_reports_flags(struct node *node);
/* Send HQ the report without waiting for the next round. */
void list_reports_send(struct node *node);
/* HQ: Store the report in the flags of a peer's summary, if it has news. */
void list_reports_take(struct node *node, uint32_t peer, uint64_t flags);
/* Return what this node knows about the source of a feed. */
struct list_report list_reports_of(struct node *node, uint32_t feed);
/* Check whether the feed's source was last read before a count date began, and has stopped or
 * was more than a day late by then. */
bool list_reports_stale_on(struct node *node, uint32_t feed, int32_t date,
                           uint64_t *out_read_s);

#endif
