/* SPDX-License-Identifier: MPL-2.0 */
/* search_shortlist.c - Collect and sort the ids of the index entries that match a search. */
#include "daemon/control/search/search_shortlist.h"
#include "daemon/control/search/search_index.h"
#include "daemon/records/census.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

bool search_shortlist_prepare(struct node *node, uint32_t only,
                              const struct search_query *query)
{
    uint64_t members = 0;

    if (query->word_count == 0) /* the index has no punctuation */
        return false;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (only == NO_PEER || only == i)
            members += census_members(node, node->feeds->list[i], MEMBER_NONE);
    return members <= SEARCH_SHORTLIST_MEMBERS_MAX && search_index_update(node, only) == OK;
}

static int compare_ids(const void *a, const void *b)
{
    return memcmp(((const struct list_place *)a)->id, ((const struct list_place *)b)->id,
                  ID_SIZE);
}

static int compare_seqs(const void *a, const void *b)
{
    const uint64_t left = ((const struct list_place *)a)->seq;
    const uint64_t right = ((const struct list_place *)b)->seq;

    return (left > right) - (left < right);
}

bool search_shortlist_make(struct node *node, uint32_t feed, const struct search_query *query,
                           bool by_id, const struct list_place *after,
                           struct search_shortlist *shortlist)
{
    int (*const compare)(const void *, const void *) = by_id ? compare_ids : compare_seqs;
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    const struct search_table *table = &node->search_index->feed_indexes[feed]->table;
    size_t matches = 0;

    shortlist->count = shortlist->taken = 0;
    for (size_t i = 0; i < table->count; i++) {
        const struct search_entry *entry = search_table_at(table, i);
        struct list_place *place = &shortlist->places[shortlist->count];
        struct store_row row;

        if (!search_query_matches_text(query, entry->text) &&
            !search_query_matches_id(query, entry->id))
            continue;
        /* Earlier pages count too, so that a broad search gives up early on each page. */
        if (++matches > SEARCH_SHORTLIST_IDS_MAX ||
            store_get_row(&node->turn->txn, generation, entry->id, &row) != OK)
            return false;
        place->seq = row.seq[TIER_FEDERATION];
        memcpy(place->id, entry->id, ID_SIZE);
        shortlist->count += compare(place, after) > 0;
    }
    qsort(shortlist->places, shortlist->count, sizeof shortlist->places[0], compare);
    return true;
}

enum status search_shortlist_next(struct search_shortlist *shortlist, uint8_t out_id[ID_SIZE])
{
    if (shortlist->taken == shortlist->count)
        return NOT_FOUND;
    memcpy(out_id, shortlist->places[shortlist->taken++].id, ID_SIZE);
    return OK;
}
