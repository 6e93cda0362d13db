/* SPDX-License-Identifier: MPL-2.0 */
/* lookup.h - Load one feed's members by id, external id, e-mail address or name.
 *
 * The handlers for duplicates, membership checks and writes by external id use this module.
 * It finds this chapter's members in the gate's index, which is much quicker to build than the
 * search index that serves for all others.
 * The turn must have a transaction (see request_read()). */
#ifndef CHAPTERD_CONTROL_SEARCH_LOOKUP_H
#define CHAPTERD_CONTROL_SEARCH_LOOKUP_H

#include "daemon/control/members/record.h"
#include "daemon/control/search/traits.h"
#include "daemon/gate/member_index.h"

struct request;

/* The kinds of key by which this chapter's members are looked up. */
#define LOOKUP_KEYS (MEMBER_KEY(BY_NUMBER) | MEMBER_KEY(BY_ADDRESS) | MEMBER_KEY(BY_NAME))

/* A member's row with all visible fields.  It must not move, and a write invalidates it. */
struct found_member {
    struct change change;
    struct record_view view;
};

/* Load a member of the feed.  Returns NOT_FOUND for a tombstone or another type of record. */
enum status lookup_by_id(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                         struct found_member *out) MUST_CHECK;

/* Index the members of one feed, or of all feeds if `only` is NO_PEER.  Returns AGAIN, to park
 * the request, until lookups can begin.  A failure sets the request's error. */
enum status lookup_await(struct request *request, uint32_t only) MUST_CHECK;

/* An iterator over the members who have a trait, in no order.  It may find a member more than
 * once.  Set the first four members and zero the rest. */
struct lookup {
    struct node *node;
    uint32_t feed;
    enum trait trait;
    struct slice text; /* a blank one matches nobody */
    uint64_t key;
    size_t candidates;            /* members read so far */
    uint32_t place;               /* in another chapter's search table */
    const struct id_entry *entry; /* in this chapter's member index */
    struct traits traits;         /* of the member who was found last */
};

/* Load the next match.  Returns NOT_FOUND after the last. */
enum status lookup_next(struct lookup *lookup, struct found_member *out) MUST_CHECK;
/* Compare external ids exactly.  Their keys ignore case, but an import does not. */
bool lookup_has_external_id(const struct found_member *member, struct slice external_id);

#endif
