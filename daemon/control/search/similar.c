/* SPDX-License-Identifier: MPL-2.0 */
/* similar.c - Handle "members.similar", which finds likely duplicates of one member.
 *
 * The member is a stored one, or fields that are about to be saved.  Clients ask when a single
 * member is entered, so bulk writes do not pay for it. */
#include "daemon/control/commands.h"
#include "daemon/control/listing.h"
#include "daemon/control/members/members.h"
#include "daemon/control/search/lookup.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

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

/* The member whose duplicates are wanted. */
struct subject {
    uint32_t feed;
    struct slice texts[TRAIT_COUNT];
    struct traits traits;
};

/* The matches for one trait that were written first, in that order. */
struct matches {
    size_t count, capacity;
    struct match {
        uint64_t seq;
        uint8_t id[ID_SIZE];
    } list[SIMILAR_MAX + 1];
};

static void keep_match(struct matches *matches, const struct change *member)
{
    struct match *list = matches->list;
    size_t at = 0;

    while (at < matches->count && list[at].seq < member->seq)
        at++;
    if (at < matches->count && list[at].seq == member->seq)
        return;
    memmove(&list[at + 1], &list[at], (matches->count - at) * sizeof *list);
    list[at].seq = member->seq;
    memcpy(list[at].id, member->id, ID_SIZE);
    if (matches->count < matches->capacity)
        matches->count++;
}

static enum status find_matches(struct request *request, const struct subject *subject,
                                enum trait trait, struct matches *matches)
{
    struct lookup lookup = { .node = request->node,
                             .feed = subject->feed,
                             .trait = trait,
                             .text = subject->texts[trait] };
    struct found_member member;
    enum status status = OK;

    while (lookup.candidates < CANDIDATES_MAX && (status = lookup_next(&lookup, &member)) == OK)
        if (shared_trait(&subject->traits, &lookup.traits) == trait &&
            memcmp(member.change.id, ARGUMENT(request, id)->id, ID_SIZE) != 0)
            keep_match(matches, &member.change);
    return status == NOT_FOUND ? OK : status;
}

static enum status list_by_trait(struct request *request, const struct subject *subject,
                                 enum trait trait, struct listing *similar)
{
    struct matches matches = { .capacity = SIMILAR_MAX - similar->count };
    struct found_member member;
    enum status status = find_matches(request, subject, trait, &matches);

    for (size_t i = 0; i < matches.count && status == OK; i++) {
        status = lookup_by_id(request->node, subject->feed, matches.list[i].id, &member);
        if (status != OK)
            break;
        struct mp_writer *writer = listing_add(similar);
        const size_t map = mp_map_begin(writer);
        mp_write_key_text(writer, "field", traits_field(trait));
        mp_write_text(writer, "member");
        record_view_write_member(&member.view, writer);
        mp_map_end(writer, map);
    }
    return status;
}

/* Describe the member whom the request names or spells out. */
static enum status read_subject(struct request *request, struct store_txn *txn,
                                struct subject *subject)
{
    const struct argument *fields = ARGUMENT(request, fields);
    const struct node_feed *feed = NULL;
    struct found_member member;
    struct store_row row;
    enum status status;

    if (fields->given) {
        subject->feed = request->node->feeds->own;
        for (enum trait trait = 0; trait < TRAIT_COUNT; trait++)
            subject->texts[trait] = mp_map_text(fields->text, traits_field(trait));
        return traits_of_fields(fields->text, &subject->traits) ? OK : NO_MEMORY;
    }
    if (!ARGUMENT(request, id)->given)
        return request_error(request, USAGE, "pass one of them",
                             "\"members.similar\" needs \"id\" or \"fields\"");
    if ((status = members_find(request, txn, &feed, &row)) != OK)
        return status;
    subject->feed = feeds_find(request->node, feed->replica.feed.origin);
    if ((status = lookup_by_id(request->node, subject->feed, row.id, &member)) != OK)
        return request_store_error(request, status);
    for (enum trait trait = 0; trait < TRAIT_COUNT; trait++)
        (void)record_view_text(&member.view, traits_field(trait), &subject->texts[trait]);
    return traits_of_member(&member.view, &subject->traits) ? OK : NO_MEMORY;
}

enum status control_members_similar(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing similar = { .count = 0 };
    struct subject subject = { .feed = 0 };
    struct store_txn *txn;
    enum status status;

    if ((status = request_read(request, &txn)) != OK ||
        (status = read_subject(request, txn, &subject)) != OK ||
        (status = lookup_await(request, subject.feed)) != OK)
        return status;
    listing_init(&similar);
    /* Identifiers go first, so that many namesakes cannot hide them. */
    for (enum trait trait = 0; trait < TRAIT_COUNT && similar.count < SIMILAR_MAX; trait++)
        if ((status = list_by_trait(request, &subject, trait, &similar)) != OK)
            return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    listing_write(writer, "similar", &similar);
    mp_map_end(writer, map);
    return OK;
}
