/* SPDX-License-Identifier: MPL-2.0 */
/* lookup.h - Load one feed's members by id, external id, e-mail address or name.
 *
 * The handlers for duplicates, membership checks and writes by external id use this module.
 * The turn must have a transaction (see request_read()). */
#ifndef CHAPTERD_CONTROL_SEARCH_LOOKUP_H
#define CHAPTERD_CONTROL_SEARCH_LOOKUP_H

#include "daemon/control/members/record.h"
#include "daemon/control/search/traits.h"

/* A member's row with all visible fields.  It must not move, and a write invalidates it. */
struct found_member {
    struct change change;
    struct record_view view;
};

/* Load a member of the feed.  Returns NOT_FOUND for a tombstone or another type of record. */
enum status lookup_by_id(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                         struct found_member *out) MUST_CHECK;

/* An iterator over the members who have a trait.  Set the first four members and zero the rest.
 * The feed's search index must be up to date. */
struct lookup {
    struct node *node;
    uint32_t feed;
    enum trait trait;
    uint64_t key; /* 0 matches nobody */
    bool started;
    uint32_t place;       /* in the search table */
    struct traits traits; /* of the member who was found last */
};

/* Load the next match.  Returns NOT_FOUND after the last. */
enum status lookup_next(struct lookup *lookup, struct found_member *out) MUST_CHECK;
/* Compare external ids exactly.  Their keys ignore case, but an import does not. */
bool lookup_has_external_id(const struct found_member *member, struct slice external_id);

#endif
