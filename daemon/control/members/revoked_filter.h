/* SPDX-License-Identifier: MPL-2.0 */
/* revoked_filter.h - Leave the members of revoked chapters out of a list, and report them.
 *
 * "members.list" and "members.find" show such members only if the request names their chapter,
 * or at that chapter's own node. */
#ifndef CHAPTERD_CONTROL_MEMBERS_REVOKED_FILTER_H
#define CHAPTERD_CONTROL_MEMBERS_REVOKED_FILTER_H

#include "chapterd/limits.h"
#include "proto/mp.h"

struct node_feed;

/* A zeroed struct is ready for a request that names no chapter. */
struct revoked_filter {
    bool named; /* the request names a chapter */
    size_t count;
    struct revoked_count {
        const struct node_feed *feed;
        uint64_t members;
    } chapters[ORIGINS_MAX];
};

/* Check whether a member who matches the request is shown.  Call this feed by feed. */
bool revoked_filter_passes(struct revoked_filter *filter, const struct node_feed *feed);
/* Write the key "revoked", if any member of a revoked chapter matched. */
void revoked_filter_write(const struct revoked_filter *filter, struct mp_writer *writer);

#endif
