/* SPDX-License-Identifier: MPL-2.0 */
/* in_sync.h - is a feed in step, and if not, how far behind? */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_IN_SYNC_H
#define CHAPTERD_CONTROL_DIAGNOSIS_IN_SYNC_H

#include "daemon/core/freshness.h"

struct node;
struct node_feed;

#define EXPLAIN_COMMAND_SIZE (sizeof "chapterctl explain " + CODE_SIZE)

enum feed_state in_sync_state(const struct node *node, const struct node_feed *feed);
/* Writes behind_changes and behind_seconds.  The first is nil if the newer head is of another
 * epoch: then nobody can tell how many changes are missing. */
void in_sync_write_behind(struct mp_writer *writer, const struct node *node,
                          const struct node_feed *feed);
/* When the newest beat said that this head is still the newest; nil if there was none.  Heads
 * themselves carry no time. */
void in_sync_write_head_time(struct mp_writer *writer, const struct node *node,
                             const struct node_feed *feed);
/* The remedy that sends the operator to look at a chapter's feed. */
const char *in_sync_explain_command(const char *code, char out[EXPLAIN_COMMAND_SIZE]);
/* Another node has said what it knows: a hello came since the start. */
bool in_sync_met_anybody(const struct node *node);
/* From when on nothing signed was heard of another chapter, at the earliest the start. */
int64_t in_sync_heard_ms(const struct node *node, const struct node_feed *feed);
/* Does this feed matter to "in step", and is it (within lag changes)? */
bool in_sync_is(const struct node *node, const struct node_feed *feed, uint64_t lag);

#endif
