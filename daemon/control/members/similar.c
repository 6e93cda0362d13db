/* SPDX-License-Identifier: MPL-2.0 */
/* similar.c - Handle "members.similar", which finds likely duplicates of one member.
 *
 * The member is a stored one, or fields that are about to be saved.  Clients ask when a member
 * is entered by hand, so bulk writes do not pay for it.  The search index selects candidates,
 * and the importer's keys (proto/text_key.h) decide. */
#include "daemon/control/commands.h"
#include "daemon/control/listing.h"
#include "daemon/control/members/members.h"
#include "daemon/control/members/record.h"
#include "daemon/control/members/search_index.h"
#include "daemon/control/members/search_query.h"
#include "daemon/control/values.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/text_key.h"

#include <string.h>

#define SIMILAR_MAX 5
#define CANDIDATES_MAX 1000 /* members read from the store */

/* The fields that identify a person, with the most reliable first. */
enum trait { TRAIT_EXTERNAL_ID, TRAIT_EMAIL, TRAIT_NAME, TRAIT_COUNT };
static const char *const trait_fields[TRAIT_COUNT] = { "external_id", "email", "name" };

struct similar {
    struct node *node;
    struct store_txn *txn;
    const struct node_feed *feed;
    uint64_t keys[TRAIT_COUNT]; /* of the member who was asked about */
    size_t candidates;
    struct listing found;
};

/* A key is 0 if the member lacks the field, or if memory runs out. */
static void read_keys(const struct record_view *view, uint64_t out_keys[TRAIT_COUNT])
{
    for (int trait = 0; trait < TRAIT_COUNT; trait++) {
        struct slice text;
        uint64_t key = 0;

        if (record_view_text(view, trait_fields[trait], &text) && text_trim(text).size != 0 &&
            !(trait == TRAIT_NAME ? text_key_name(text, &key)
                                  : text_key_normalised(text, &key)))
            key = 0;
        out_keys[trait] = key;
    }
}

/* Return the trait that makes two members likely duplicates, or TRAIT_COUNT.  Namesakes with
 * different external ids are known to be two people. */
static enum trait shared_trait(const uint64_t a[TRAIT_COUNT], const uint64_t b[TRAIT_COUNT])
{
    const bool told_apart = a[TRAIT_EXTERNAL_ID] != 0 && b[TRAIT_EXTERNAL_ID] != 0;

    for (int trait = 0; trait < TRAIT_COUNT; trait++)
        if (a[trait] != 0 && a[trait] == b[trait] && !(trait == TRAIT_NAME && told_apart))
            return (enum trait)trait;
    return TRAIT_COUNT;
}

static enum status compare(struct similar *similar, const uint8_t id[ID_SIZE])
{
    uint64_t keys[TRAIT_COUNT];
    struct record_view view;
    struct mp_writer *writer;
    struct store_row row;
    struct change change;
    enum trait trait;
    enum status status = store_get_row(
        similar->txn, similar->feed->stored.tier[TIER_FEDERATION].generation, id, &row);

    if (status != OK || !(row.tiers & TIERS_FEDERATION) ||
        value_is_removal(row.value[TIER_FEDERATION]))
        return status == NOT_FOUND ? OK : status;
    members_row_as_change(&row, &change);
    status = record_view_init(&view, similar->node, similar->feed, similar->txn, &change, true);
    if (status != OK)
        return status;
    read_keys(&view, keys);
    if ((trait = shared_trait(similar->keys, keys)) == TRAIT_COUNT)
        return OK;
    writer = listing_add(&similar->found);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "field", trait_fields[trait]);
    mp_write_text(writer, "member");
    record_view_write_member(&view, writer);
    mp_map_end(writer, map);
    return OK;
}

/* Compare the members whose search text has the same identifiers as `text`, or else those with
 * the same name.  Identifiers go first, so that many namesakes cannot hide them. */
static enum status compare_all(struct similar *similar, const struct search_table *table,
                               const uint8_t id[ID_SIZE], const char *text,
                               enum search_likeness likeness)
{
    enum status status = OK;

    for (size_t i = 0; i < table->count && status == OK && similar->found.count < SIMILAR_MAX &&
                       similar->candidates < CANDIDATES_MAX;
         i++) {
        const struct search_entry *item = table->list[i];

        if (search_text_likeness(text, item->text) != likeness ||
            memcmp(item->id, id, ID_SIZE) == 0)
            continue;
        similar->candidates++;
        status = compare(similar, item->id);
    }
    return status;
}

static enum status write_similar(struct similar *similar, struct record_view *view,
                                 uint32_t feed, struct mp_writer *writer)
{
    const struct search_table *table = &similar->node->search_index->feed_indexes[feed]->table;
    const uint8_t *id = view->change->id;
    char text[SEARCH_TEXT_SIZE];
    enum status status;

    read_keys(view, similar->keys);
    (void)search_text_of(view, text);
    if ((status = compare_all(similar, table, id, text, SEARCH_SAME_IDENTIFIER)) != OK ||
        (status = compare_all(similar, table, id, text, SEARCH_SAME_NAME)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    listing_write(writer, "similar", &similar->found);
    mp_map_end(writer, map);
    return OK;
}

/* Set up `view` and its `change` for the member that the request describes. */
static enum status read_member(struct request *request, struct similar *similar,
                               struct change *change, struct record_view *view)
{
    struct store_row row = { .tiers = 0 };
    enum status status;

    if (ARGUMENT(request, fields)->given) {
        similar->feed = feeds_own(request->node);
        *change = (struct change){ .value[TIER_FEDERATION] = ARGUMENT(request, fields)->text };
        if (ARGUMENT(request, id)->given)
            memcpy(change->id, ARGUMENT(request, id)->id, ID_SIZE);
        *view = (struct record_view){ .change = change };
        return OK;
    }
    if (!ARGUMENT(request, id)->given)
        return request_error(request, USAGE, "pass one of them",
                             "\"members.similar\" needs \"id\" or \"fields\"");
    if ((status = members_find(request, similar->txn, &similar->feed, &row)) != OK)
        return status;
    members_row_as_change(&row, change);
    status = record_view_init(view, similar->node, similar->feed, similar->txn, change, true);
    return status == OK ? OK : request_store_error(request, status);
}

enum status control_members_similar(struct request *request, struct mp_writer *writer)
{
    struct similar similar = { .node = request->node };
    struct change change;
    struct record_view view = { .change = &change };
    uint32_t feed;
    enum status status;

    if ((status = request_read(request, &similar.txn)) != OK ||
        (status = read_member(request, &similar, &change, &view)) != OK)
        return status;
    feed = feeds_find(request->node, similar.feed->replica.feed.origin);
    if ((status = search_index_update(request->node, feed)) == AGAIN) {
        request->due_ms = turn_now(request->node);
        return AGAIN;
    }
    listing_init(&similar.found);
    if (status == OK)
        status = write_similar(&similar, &view, feed, writer);
    listing_done(&similar.found);
    return status == OK ? OK : request_store_error(request, status);
}
