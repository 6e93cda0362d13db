/* SPDX-License-Identifier: MPL-2.0 */
/* involvement.h - Tell quickly that a feed has no transfer from or to this chapter.
 *
 * A merger leaves thousands of transfer records in two feeds, and their tombstones stay for
 * months.  `status` and schedule.c ask here first, so that they read those only at the chapters
 * that take part, and only while the merger lasts. */
#ifndef CHAPTERD_TRANSFERS_INVOLVEMENT_H
#define CHAPTERD_TRANSFERS_INVOLVEMENT_H

#include "daemon/own/typed_records.h"
#include "daemon/turn/feed_basis.h"
#include "proto/members/transfer.h"

/* The result of the last search in one feed. */
struct involvement {
    /* The state in which the feed had no such transfer, or zeros if it had one. */
    struct feed_basis basis;
    uint64_t seq;
    struct typed_records found; /* an iterator that has just returned that one */
};

/* Read a transfer record of the feed.  Returns false if it does not involve this chapter. */
bool involvement_read(const struct node *node, uint32_t feed, const struct change *record,
                      struct transfer *out_transfer);
/* Check whether any record of the feed involves this chapter.  At HQ, the offers of a dissolved
 * chapter's members do not count, because dissolution/ advances them and reports on them. */
bool involvement_in(struct node *node, uint32_t feed);

#endif
