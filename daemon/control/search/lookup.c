/* SPDX-License-Identifier: MPL-2.0 */
/* lookup.c - Find a key in the search index, and read only the matches from the store. */
#include "daemon/control/search/lookup.h"
#include "daemon/control/members/members.h"
#include "daemon/control/search/search_index.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/text_key.h"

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

enum status lookup_next(struct lookup *lookup, struct found_member *out)
{
    const struct search_table *table = search_index_for_lookup(lookup->node, lookup->feed);
    enum status status = NOT_FOUND;

    while (status == NOT_FOUND) {
        const uint32_t place =
            search_table_find(table, lookup->trait, lookup->key,
                              lookup->started ? lookup->place : SEARCH_NO_PLACE);

        if (place == SEARCH_NO_PLACE)
            break;
        lookup->started = true;
        lookup->place = place;
        lookup->traits = table->traits[place];
        status = lookup_by_id(lookup->node, lookup->feed, table->list[place]->id, out);
    }
    return status;
}

bool lookup_has_external_id(const struct found_member *member, struct slice external_id)
{
    struct slice stored;

    return record_view_text(&member->view, "external_id", &stored) && stored.size != 0 &&
           slice_equal(text_trim(stored), text_trim(external_id));
}
