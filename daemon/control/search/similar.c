/* SPDX-License-Identifier: MPL-2.0 */
/* similar.c - Handle "members.similar", which finds likely duplicates of one member.
 *
 * The member is a stored one, or fields that are about to be saved.  Clients ask when a single
 * member is entered, so bulk writes do not pay for it. */
#include "daemon/control/commands.h"
#include "daemon/control/listing.h"
#include "daemon/control/members/members.h"
#include "daemon/control/search/lookup.h"
#include "daemon/control/search/search_index.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/person.h"

#include <string.h>

#define SIMILAR_MAX 5
#define CANDIDATES_MAX 1000 /* members read from the store, for each trait */

/* Return the trait that makes two members likely duplicates, or TRAIT_COUNT.  Namesakes with
 * different external ids are known to be two people. */
static enum trait shared_trait(const struct traits *a, const struct traits *b)
{
    const bool told_apart = a->keys[TRAIT_EXTERNAL_ID] != 0 && b->keys[TRAIT_EXTERNAL_ID] != 0;

    for (enum trait trait = 0; trait < TRAIT_COUNT; trait++)
        if (a->keys[trait] != 0 && a->keys[trait] == b->keys[trait] &&
            !(trait == TRAIT_NAME && told_apart))
            return trait;
    return TRAIT_COUNT;
}

static struct slice name_of(const struct found_member *member)
{
    struct slice name;

    return record_view_text(&member->view, "name", &name) ? name : SLICE_NONE;
}

static enum status list_by_trait(struct request *request, uint32_t feed,
                                 const struct traits *traits, struct slice name,
                                 enum trait trait, struct listing *similar)
{
    struct lookup lookup = {
        .node = request->node, .feed = feed, .trait = trait, .key = traits->keys[trait]
    };
    struct found_member member;

    for (size_t i = 0; i < CANDIDATES_MAX && similar->count < SIMILAR_MAX; i++) {
        const enum status status = lookup_next(&lookup, &member);
        struct mp_writer *writer;

        if (status != OK)
            return status == NOT_FOUND ? OK : status;
        if (shared_trait(traits, &lookup.traits) != trait ||
            (trait == TRAIT_NAME && !person_same_name(name, name_of(&member))) ||
            memcmp(member.change.id, ARGUMENT(request, id)->id, ID_SIZE) == 0)
            continue;
        writer = listing_add(similar);
        const size_t map = mp_map_begin(writer);
        mp_write_key_text(writer, "field", traits_field(trait));
        mp_write_text(writer, "member");
        record_view_write_member(&member.view, writer);
        mp_map_end(writer, map);
    }
    return OK;
}

/* Get the feed, the traits and the name of the member that the request describes. */
static enum status read_member(struct request *request, struct store_txn *txn,
                               uint32_t *out_feed, struct traits *out_traits,
                               struct slice *out_name)
{
    const struct node_feed *feed = NULL;
    struct found_member member;
    struct store_row row;
    enum status status;

    if (ARGUMENT(request, fields)->given) {
        *out_feed = request->node->feeds->own;
        (void)mp_map_get_text(ARGUMENT(request, fields)->text, "name", out_name);
        return traits_of_fields(ARGUMENT(request, fields)->text, out_traits) ? OK : NO_MEMORY;
    }
    if (!ARGUMENT(request, id)->given)
        return request_error(request, USAGE, "pass one of them",
                             "\"members.similar\" needs \"id\" or \"fields\"");
    if ((status = members_find(request, txn, &feed, &row)) != OK)
        return status;
    *out_feed = feeds_find(request->node, feed->replica.feed.origin);
    if ((status = lookup_by_id(request->node, *out_feed, row.id, &member)) != OK)
        return request_store_error(request, status);
    *out_name = name_of(&member);
    return traits_of_member(&member.view, out_traits) ? OK : NO_MEMORY;
}

enum status control_members_similar(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing similar = { .count = 0 };
    struct traits traits = { { 0 } };
    struct slice name = SLICE_NONE;
    struct store_txn *txn;
    uint32_t feed = 0;
    bool complete;
    enum status status;

    if ((status = request_read(request, &txn)) != OK ||
        (status = read_member(request, txn, &feed, &traits, &name)) != OK ||
        (status = search_index_await(request, feed, &complete)) != OK)
        return status;
    listing_init(&similar);
    /* Identifiers go first, so that many namesakes cannot hide them. */
    for (enum trait trait = 0; trait < TRAIT_COUNT; trait++)
        if ((status = list_by_trait(request, feed, &traits, name, trait, &similar)) != OK)
            return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    listing_write(writer, "similar", &similar);
    mp_map_end(writer, map);
    return OK;
}
