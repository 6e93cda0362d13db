/* SPDX-License-Identifier: MPL-2.0 */
/* lookup.c - Find a key in an index, and read only the matches from the store. */
#include "daemon/control/search/lookup.h"
#include "daemon/control/members/members.h"
#include "daemon/control/request.h"
#include "daemon/control/search/search_index.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_key.h"
#include "proto/members/person.h"

enum status lookup_by_id(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                         struct found_member *out)
{
    struct store_row row;
    const enum status status = rows_get(node, feed, TIER_FEDERATION, RECORD_MEMBER, id, &row);

    if (status != OK)
        return status;
    members_row_as_change(&row, &out->change);
    return record_view_init(&out->view, node, node->feeds->list[feed], &node->turn->txn,
                            &out->change, true);
}

static const enum member_key own_keys[TRAIT_COUNT] = { [TRAIT_EXTERNAL_ID] = BY_NUMBER,
                                                       [TRAIT_EMAIL] = BY_ADDRESS,
                                                       [TRAIT_NAME] = BY_NAME };

static enum status await_own(struct request *request)
{
    const enum status status = member_index_prepare(request->node, LOOKUP_KEYS);

    if (status == AGAIN)
        return request_continue_later(request);
    return status == OK ? OK : request_store_error(request, status);
}

enum status lookup_await(struct request *request, uint32_t only)
{
    const uint32_t own = request->node->feeds->own;
    enum status status = OK;
    bool complete;

    if (only == own || only == NO_PEER)
        status = await_own(request);
    if (only != own && status == OK)
        status = search_index_await(request, only, &complete);
    return status;
}

/* Return the id of the next member who may have the trait, or NULL. */
static const uint8_t *next_candidate(struct lookup *lookup)
{
    struct node *node = lookup->node;

    if (lookup->feed == node->feeds->own) {
        lookup->entry =
            member_index_candidate(node, own_keys[lookup->trait], lookup->text, lookup->entry);
        return lookup->entry != NULL ? lookup->entry->id : NULL;
    }
    const struct search_table *table = &node->search_index->feed_indexes[lookup->feed]->table;
    const uint32_t after = lookup->candidates == 0 ? SEARCH_NO_PLACE : lookup->place;

    lookup->place = search_table_find(table, lookup->trait, lookup->key, after);
    return lookup->place != SEARCH_NO_PLACE ? table->list[lookup->place]->id : NULL;
}

/* The member may have changed since the entry was made, and two names can share a key. */
static enum status confirm(struct lookup *lookup, const struct found_member *member)
{
    struct slice name = SLICE_NONE;

    if (!traits_of_member(&member->view, &lookup->traits))
        return NO_MEMORY;
    if (lookup->traits.keys[lookup->trait] != lookup->key)
        return NOT_FOUND;
    if (lookup->trait != TRAIT_NAME)
        return OK;
    (void)record_view_text(&member->view, "name", &name);
    return person_same_name(lookup->text, name) ? OK : NOT_FOUND;
}

enum status lookup_next(struct lookup *lookup, struct found_member *out)
{
    enum status status = NOT_FOUND;
    const uint8_t *id;

    if (lookup->candidates == 0 && !traits_key(lookup->trait, lookup->text, &lookup->key))
        return NO_MEMORY;
    while (status == NOT_FOUND && (id = next_candidate(lookup)) != NULL) {
        lookup->candidates++;
        if ((status = lookup_by_id(lookup->node, lookup->feed, id, out)) == OK)
            status = confirm(lookup, out);
    }
    return status;
}

bool lookup_has_external_id(const struct found_member *member, struct slice external_id)
{
    struct slice stored;

    return record_view_text(&member->view, "external_id", &stored) && stored.size != 0 &&
           slice_equal(text_trim(stored), text_trim(external_id));
}
