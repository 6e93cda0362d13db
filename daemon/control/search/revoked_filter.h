/* SPDX-License-Identifier: MPL-2.0 */
/* revoked_filter.h - Report the members of revoked chapters in a list, or leave them out.
 *
 * "members.list" and "members.find" do so when a request selects by status or expiry, as for a
 * mailing, unless it names the chapter or this is that chapter's own node.  Any other list
 * shows them, so that a person who asks to be erased can be found.  A member who has moved is
 * selected only at the new chapter. */
#ifndef CHAPTERD_CONTROL_SEARCH_REVOKED_FILTER_H
#define CHAPTERD_CONTROL_SEARCH_REVOKED_FILTER_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

struct node;
struct node_feed;

/* A zeroed struct is ready for a request without a filter. */
struct revoked_filter {
    bool named;   /* the request names a chapter */
    bool selects; /* it selects by status or expiry */
    size_t count;
    struct revoked_count {
        const struct node_feed *feed;
        uint64_t members;
    } chapters[ORIGINS_MAX];
};

/* Check whether a member who matches the request is shown.  Call this feed by feed. */
bool revoked_filter_passes(struct revoked_filter *filter, struct node *node,
                           const struct node_feed *feed, const uint8_t member[ID_SIZE]);
/* Write the key "revoked", if any member of a revoked chapter matched. */
void revoked_filter_write(const struct revoked_filter *filter, struct mp_writer *writer);

#endif
