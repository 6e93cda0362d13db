/* SPDX-License-Identifier: MPL-2.0 */
/* by_member.h - Index this chapter's outgoing transfers by the member's id.
 *
 * transfer_view_of_member() updates the index before each use, from the rows that this node's
 * feed has gained.  The index may name transfers that have ended. */
#ifndef CHAPTERD_TRANSFERS_BY_MEMBER_H
#define CHAPTERD_TRANSFERS_BY_MEMBER_H

#include "daemon/own/id_table.h"
#include "daemon/turn/feed_basis.h"

struct node;

struct by_member {
    struct id_table table; /* member's id -> transfer's id */
    uint64_t seq;          /* the index covers the feed up to here */
    struct feed_basis basis;
};

enum status by_member_update(struct node *node, struct by_member *index) MUST_CHECK;

#endif
