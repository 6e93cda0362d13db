/* SPDX-License-Identifier: MPL-2.0 */
/* expiry_filter.h - Select the members who expire before a date, for "members.list".
 *
 * A chapter may keep `expires` from other nodes, and a hidden date looks like a missing one.
 * So the filter also counts how many members of each other chapter show a date. */
#ifndef CHAPTERD_CONTROL_SEARCH_EXPIRY_FILTER_H
#define CHAPTERD_CONTROL_SEARCH_EXPIRY_FILTER_H

#include "daemon/control/members/record.h"

struct request;

struct expiry_filter {
    bool wanted;
    int32_t before;
    size_t count;
    struct expiry_count {
        const struct node_feed *feed;
        uint64_t dated;
        uint64_t undated;
    } chapters[ORIGINS_MAX];
};

/* Read the argument "expires_before", which may be absent. */
void expiry_filter_read(const struct request *request, struct expiry_filter *out_filter);
/* Check and count one member.  The members of a chapter must come one after the other. */
bool expiry_filter_passes(struct expiry_filter *filter, const struct record_view *member);
/* Only count a member.  "members.find" compares the dates in its index itself. */
void expiry_filter_count(struct expiry_filter *filter, const struct node_feed *feed,
                         bool dated);
/* Write the key "dates_seen", if the filter is wanted. */
void expiry_filter_write(const struct expiry_filter *filter, struct mp_writer *writer);

#endif
