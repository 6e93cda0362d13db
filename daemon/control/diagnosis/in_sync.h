/* SPDX-License-Identifier: MPL-2.0 */
/* in_sync.h - Tell whether this node's copy of a chapter's data is up to date.
 *
 * A chapter's data arrives as a numbered sequence of changes, called its feed.  These functions
 * compare the local copy with the newest change that peers have announced, and report how far
 * behind it is.  The "status", "explain", "wait" and "verify" commands share them. */
#ifndef CHAPTERD_CONTROL_DIAGNOSIS_IN_SYNC_H
#define CHAPTERD_CONTROL_DIAGNOSIS_IN_SYNC_H

#include "daemon/core/freshness.h"

struct node;
struct node_feed;

#define EXPLAIN_COMMAND_SIZE (sizeof "chapterctl explain " + CODE_SIZE)

enum feed_state in_sync_state(const struct node *node, const struct node_feed *feed);
/* Add the fields behind_changes and behind_seconds to a reply.  behind_changes is nil if the
 * chapter has been through a recovery (a new epoch) since the newest change in the local copy,
 * because the missing changes cannot be counted then. */
void in_sync_write_behind(struct mp_writer *writer, const struct node *node,
                          const struct node_feed *feed);
/* Return for how long the chapter has not been heard from, also before this daemon started. */
int64_t in_sync_silence_ms(const struct node *node, const struct node_feed *feed);
/* Return for how long HQ has been away, given when this daemon found the connection down. */
int64_t in_sync_hq_away_ms(const struct node *node, int64_t lost_ms);
/* Format the remedy "chapterctl explain CODE". */
const char *in_sync_explain_command(const char *code, char out[EXPLAIN_COMMAND_SIZE]);
/* Return whether any peer has reported its state (sent a hello) since startup. */
bool in_sync_met_anybody(const struct node *node);
/* Return when the wait for another chapter's next heartbeat or confirmation began, or the
 * startup time if that is later. */
int64_t in_sync_heard_ms(const struct node *node, const struct node_feed *feed);
/* Return whether the feed is at most `lag` changes behind.  A feed also counts as in sync if
 * this node may not fetch it, or has stopped accepting its changes because of conflicting
 * histories (the feed is frozen). */
bool in_sync_is(const struct node *node, const struct node_feed *feed, uint64_t lag);
/* Return whether this node has nothing of the feed, and has yet to learn that its peers have
 * nothing either.  That is the case just after the roster has named the chapter. */
bool in_sync_is_unasked(const struct node *node, const struct node_feed *feed);
/* Return whether this node lacks more than `lag` changes of the feed, or may lack all of them.
 * "status" and "wait" both go by this rule. */
bool in_sync_is_catching_up(const struct node *node, const struct node_feed *feed,
                            uint64_t lag);
/* Return whether counts and lists are known to lack changes of the feed with that index, or of
 * any feed if it is NO_PEER.  That includes the time before HQ's roster has arrived. */
bool in_sync_is_incomplete(const struct node *node, uint32_t only);
/* Return the sequence number up to which the feed's rows have every field that this node gets.
 * At HQ, names and addresses can arrive after the rest. */
uint64_t in_sync_fields_up_to(const struct node *node, uint32_t index);
/* Return whether members of one feed, or some of their fields, are known to be missing. */
bool in_sync_lacks_members(const struct node *node, uint32_t index);

#endif
