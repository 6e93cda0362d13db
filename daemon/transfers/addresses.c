/* SPDX-License-Identifier: MPL-2.0 */
/* addresses.c - Search the index of members, and skip those who came with the offered one. */
#include "daemon/transfers/addresses.h"
#include "daemon/gate/trail.h"
#include "daemon/turn/state.h"

#include <sodium.h>
#include <string.h>

#define SEARCH_LONG 32 /* a search that skips this many companions is remembered */

void addresses_done(struct addresses *addresses)
{
    id_table_done(&addresses->searched);
}

static bool is_companion(const struct member_search *search, struct companions companions)
{
    struct trail_stop stop = trail_here(search->node, search->member.id);

    return companions.from != NULL &&
           (search->by == BY_ADDRESS || search->member.seq > companions.since) &&
           trail_go_back(search->node, &stop) && strcmp(stop.chapter, companions.from) == 0;
}

/* Name the search together with its place in the index.  The index returns its newest entries
 * first, so a later search that reaches this place has only the same members left. */
static void name_place(const struct member_search *search, struct companions companions,
                       uint8_t out_place[ID_SIZE])
{
    const uint64_t numbers[] = {
        (uint64_t)(search->entry - search->node->member_index->tables[search->by].entries),
        search->by, search->member.seq, search->by == BY_ADDRESS ? 0 : companions.since
    };
    crypto_generichash_state state;

    crypto_generichash_init(&state, search->key, ID_SIZE, ID_SIZE);
    crypto_generichash_update(&state, (const uint8_t *)numbers, sizeof numbers);
    crypto_generichash_update(&state, search->member.id, ID_SIZE);
    crypto_generichash_update(&state, (const uint8_t *)companions.from,
                              strlen(companions.from) + 1);
    crypto_generichash_update(&state, search->name.data, search->name.size);
    crypto_generichash_final(&state, out_place, ID_SIZE);
}

static enum status find(struct node *node, enum member_key by, struct slice fields,
                        struct companions companions, uint8_t out_member[ID_SIZE])
{
    struct id_table *searched = &node->addresses->searched;
    struct member_search search;
    uint8_t first[ID_SIZE];
    uint8_t place[ID_SIZE];
    size_t skipped = 0;

    member_index_search(node, by, fields, &search);
    while (member_index_next(&search)) {
        if (!is_companion(&search, companions)) {
            memcpy(out_member, search.member.id, ID_SIZE);
            return OK;
        }
        name_place(&search, companions, place);
        if (id_table_next(searched, place, NULL) != NULL)
            break;
        if (skipped++ == 0)
            memcpy(first, place, ID_SIZE);
    }
    if (search.status != OK && search.status != NOT_FOUND)
        return search.status;
    return skipped < SEARCH_LONG || id_table_add(searched, first, first) == OK ? NOT_FOUND
                                                                               : NO_MEMORY;
}

enum status addresses_find(struct node *node, enum member_key by, struct slice fields,
                           struct companions companions, uint8_t out_member[ID_SIZE])
{
    const enum status status = find(node, BY_PERSON, fields, companions, out_member);

    return status == NOT_FOUND && by == BY_ADDRESS
               ? find(node, by, fields, companions, out_member)
               : status;
}
