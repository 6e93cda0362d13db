/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - Define struct node, the root of all the daemon's state.
 *
 * Nearly every function takes a node. It holds one pointer to the state of each module. The
 * types are only declared here, so a file must include a module's header to use that module's
 * state. node_open() in node.c allocates the parts. */
#ifndef CHAPTERD_TURN_STATE_H
#define CHAPTERD_TURN_STATE_H

/* The parts of a node, roughly from the lowest layer up.  X(name) stands for the member
 * `struct name *name`. */
/* clang-format off */
#define NODE_PARTS(X)                                                                          \
    X(self) X(turn) X(feeds) X(links) X(pending_work) X(jobs) X(roster) X(hq_closure)          \
    X(hq_connection) X(hq_keys) X(signing) X(census) X(persons) X(removals) X(erased)          \
    X(retained) X(calendar) X(today) X(expiry) X(day_start) X(list_source) X(list_exchange)    \
    X(beats) X(vector) X(quiet) X(summary) X(broadcast_tree) X(hints) X(push) X(delivery)      \
    X(fetch_progress) X(link_log) X(walks) X(watch) X(peer_limits) X(reach_probe)              \
    X(tier_config) X(announcement) X(horizon) X(rotation) X(last_backup) X(downloads)          \
    X(lapse_survey) X(year) X(member_index) X(import_lock) X(linked) X(layered) X(lapse)       \
    X(tag_example) X(days) X(enrolment) X(grants) X(recovery) X(retained_offers) X(transfers)  \
    X(addresses) X(dissolution) X(follow_up) X(remind) X(hq_links) X(answers) X(routing)       \
    X(intake) X(endings) X(applications) X(new_backup) X(compaction) X(confirmations) X(daily) \
    X(audit) X(server) X(search_index) X(history_index) X(surveys) X(voters) X(auto_backup)    \
    X(outgoing_indexes) X(rolls) X(moved_counts) X(held)
/* clang-format on */

#define NODE_POINTER(name) struct name *name; /* NOLINT(bugprone-macro-parentheses) */

struct node {
    NODE_PARTS(NODE_POINTER)
    struct own_batch *batch; /* NULL before the first change */
};

#undef NODE_POINTER

#endif
