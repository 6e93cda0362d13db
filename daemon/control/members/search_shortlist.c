/* SPDX-License-Identifier: MPL-2.0 */
/* search_shortlist.c - Collect and sort the ids of the index entries that match a search. */
#include "daemon/control/members/search_shortlist.h"
#include "daemon/control/members/search_index.h"
#include "daemon/records/census.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"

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
    return memcmp(a, b, ID_SIZE);
}

bool search_shortlist_make(const struct node *node, uint32_t feed,
                           const struct search_query *query, const uint8_t after[ID_SIZE],
                           struct search_shortlist *shortlist)
{
    const struct search_table *table = &node->search_index->feed_indexes[feed]->table;
    size_t matches = 0;

    shortlist->count = shortlist->taken = 0;
    for (size_t i = 0; i < table->count; i++) {
        const struct search_entry *entry = search_table_at(table, i);

        if (!search_query_matches_text(query, entry->text) &&
            !search_query_matches_id(query, entry->id))
            continue;
        /* Earlier pages count too, so that a broad search gives up early on each page. */
        if (++matches > SEARCH_SHORTLIST_IDS_MAX)
            return false;
        if (compare_ids(entry->id, after) > 0)
            memcpy(shortlist->ids[shortlist->count++], entry->id, ID_SIZE);
    }
    qsort(shortlist->ids, shortlist->count, ID_SIZE, compare_ids);
    return true;
}

enum status search_shortlist_next(struct search_shortlist *shortlist, uint8_t out_id[ID_SIZE])
{
    if (shortlist->taken == shortlist->count)
        return NOT_FOUND;
    memcpy(out_id, shortlist->ids[shortlist->taken++], ID_SIZE);
    return OK;
}
