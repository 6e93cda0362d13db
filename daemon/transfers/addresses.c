/* SPDX-License-Identifier: MPL-2.0 */
/* addresses.c - Search the index of members, and skip those who came with the offered one. */
#include "daemon/transfers/addresses.h"
#include "daemon/gate/trail.h"

#include <string.h>

#define COMPANIONS_MAX 32 /* bounds the work for an address that very many members share */

static bool is_companion(const struct member_search *search, struct companions companions)
{
    struct trail_stop stop = trail_here(search->node, search->member.id);

    return companions.from != NULL &&
           (search->by == BY_ADDRESS || search->member.seq > companions.since) &&
           trail_go_back(search->node, &stop) && strcmp(stop.chapter, companions.from) == 0;
}

static enum status find(struct node *node, enum member_key by, struct slice fields,
                        struct companions companions, uint8_t out_member[ID_SIZE])
{
    struct member_search search;

    member_index_search(node, by, fields, &search);
    for (int i = 0; i < COMPANIONS_MAX && member_index_next(&search); i++)
        if (!is_companion(&search, companions)) {
            memcpy(out_member, search.member.id, ID_SIZE);
            return OK;
        }
    return search.status == OK ? NOT_FOUND : search.status;
}

enum status addresses_find(struct node *node, enum member_key by, struct slice fields,
                           struct companions companions, uint8_t out_member[ID_SIZE])
{
    const enum status status = find(node, BY_PERSON, fields, companions, out_member);

    return status == NOT_FOUND && by == BY_ADDRESS
               ? find(node, by, fields, companions, out_member)
               : status;
}
