/* SPDX-License-Identifier: MPL-2.0 */
/* outgoing.h - Find the transfers in which a feed offers a member to another chapter.
 *
 * The gate and transfers/ ask about one member at a time, and a merger offers thousands.  Each
 * feed therefore has an index in memory, which a search first updates from the rows that the
 * feed has gained.  Its key is the id of the member's future departure (erased_record_id()),
 * because the note about a former member has only that id. */
#ifndef CHAPTERD_GATE_OUTGOING_H
#define CHAPTERD_GATE_OUTGOING_H

#include "daemon/own/id_table.h"
#include "daemon/turn/feed_basis.h"
#include "proto/members/transfer.h"

struct node;

struct outgoing_index {
    struct id_table table; /* departure's id -> the id of a transfer, which may have ended */
    uint64_t seq;          /* the index covers the feed up to here */
    struct feed_basis basis;
};

struct outgoing_indexes {
    struct outgoing_index feeds[ORIGINS_MAX];
};

/* A search ends with the next search in the same feed. */
struct outgoing_search {
    struct node *node;
    uint32_t feed;
    uint8_t departure[ID_SIZE];
    const struct id_entry *entry;
    struct transfer transfer; /* valid until the turn writes */
};

void outgoing_done(struct outgoing_indexes *indexes);
enum status outgoing_search(struct node *node, uint32_t feed, const uint8_t departure[ID_SIZE],
                            struct outgoing_search *out_search) MUST_CHECK;
/* Go to the next transfer.  In HQ's feed, it may be one of a dissolved chapter's member. */
bool outgoing_next(struct outgoing_search *search);

#endif
