/* SPDX-License-Identifier: MPL-2.0 */
/* households.c - Compare the names of the memberships that share an address. */
#include "daemon/records/households.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"
#include "proto/base/array.h"
#include "proto/members/application.h"
#include "proto/members/person.h"

#include <stdlib.h>
#include <string.h>

#define SPELLINGS_MAX 16 /* of the names with one key, so many are compared with each name */

/* Sorting these groups the memberships by address, then by chapter, then by name. */
struct resident {
    uint8_t address[PERSON_HASH_SIZE];
    uint64_t feed;
    uint64_t name_key;
    struct slice name; /* points into the store */
};

struct residents {
    struct node *node;
    struct resident *list;
    size_t count;
    size_t capacity;
};

static void residents_done(struct residents *residents)
{
    free(residents->list);
}

void households_note_change(struct households *households, struct node *node,
                            const char *origin, const uint8_t id[ID_SIZE])
{
    struct store_membership membership;
    bool hashed;

    if (!households->known)
        return;
    memcpy(membership.origin, origin, CODE_SIZE);
    memcpy(membership.id, id, ID_SIZE);
    households->known = store_get_membership(&node->turn->txn, &membership, &hashed) == OK &&
                        !membership.shared;
}

/* Return an empty slice if the chapter does not share the field with HQ. */
static struct slice text_of(struct node *node, uint32_t feed, const uint8_t id[ID_SIZE],
                            const char *field)
{
    FOR_TIERS (tier, TIERS_BOTH) {
        const uint32_t generation = node->feeds->list[feed]->stored.tier[tier].generation;
        struct store_row row;
        struct slice text;

        if (generation != 0 && store_get_row(&node->turn->txn, generation, id, &row) == OK &&
            (row.tiers & (1u << tier)) && mp_map_get_text(row.value[tier], field, &text))
            return text;
    }
    return SLICE_NONE;
}

static enum status add_resident(struct residents *residents, const uint8_t *address,
                                uint32_t feed, struct slice name)
{
    struct resident *resident;

    if (name.size == 0)
        return OK;
    struct resident *grown =
        array_grow(residents->list, sizeof *grown, residents->count, &residents->capacity, 64);

    if (grown == NULL)
        return NO_MEMORY;
    residents->list = grown;
    resident = &residents->list[residents->count++];
    memcpy(resident->address, address, PERSON_HASH_SIZE);
    resident->feed = feed;
    resident->name_key = person_name_key(name);
    resident->name = name;
    return OK;
}

/* A person who joined at HQ is also on the list of each chapter that has approved them. */
static enum status add_membership(void *context, const struct store_membership *membership)
{
    struct node *node = ((struct residents *)context)->node;
    const uint32_t feed = feeds_find(node, membership->origin);

    if (feed == NO_PEER)
        return OK;
    const struct slice name = text_of(node, feed, membership->id, "name");
    const struct slice answers = feed == node->feeds->own
                                     ? text_of(node, feed, membership->id, ANSWERS_FIELD)
                                     : SLICE_NONE;
    enum status status = add_resident(context, membership->hash, feed, name);

    for (uint32_t i = 0; answers.size != 0 && i < node->feeds->replica.feed_count; i++) {
        const enum member_status answer =
            member_status_of(application_answer(answers, node->feeds->list[i]->stored.origin));

        if (status == OK &&
            (answer == MEMBER_ACTIVE || answer == MEMBER_LAPSED || answer == MEMBER_SUSPENDED))
            status = add_resident(context, membership->hash, i, name);
    }
    return status;
}

static int compare_keys(const struct resident *a, const struct resident *b)
{
    return memcmp(a, b, offsetof(struct resident, name));
}

static int compare_residents(const void *a, const void *b)
{
    const struct resident *left = a;
    const struct resident *right = b;
    const int order = compare_keys(left, right);

    return order != 0 ? order : slice_compare(left->name, right->name);
}

/* Check whether an earlier membership in the sorted list is the same person's. */
static bool is_repeated(const struct resident *list, size_t at)
{
    for (size_t back = 1; back <= at && back <= SPELLINGS_MAX; back++)
        if (compare_keys(&list[at - back], &list[at]) == 0 &&
            person_same_name(list[at - back].name, list[at].name))
            return true;
    return false;
}

static uint64_t count_others(struct residents *residents)
{
    uint64_t others = 0;
    uint64_t names = 1; /* of this address in this chapter */
    uint64_t most = 1;  /* of this address in any chapter */

    if (residents->count > 0)
        qsort(residents->list, residents->count, sizeof(struct resident), compare_residents);
    for (size_t i = 1; i < residents->count; i++) {
        const struct resident *before = &residents->list[i - 1];
        const struct resident *now = &residents->list[i];

        if (memcmp(before->address, now->address, PERSON_HASH_SIZE) != 0) {
            names = most = 1;
        } else if (before->feed != now->feed) {
            names = 1;
        } else if (!is_repeated(residents->list, i) && ++names > most) {
            most = names;
            others++;
        }
    }
    return others;
}

enum status households_count_others(struct households *households, struct node *node,
                                    uint64_t *out_count)
{
    CLEANUP(residents_done) struct residents residents = { .node = node };

    if (!households->known) {
        const enum status status =
            store_scan_shared_memberships(&node->turn->txn, add_membership, &residents);

        if (status != OK)
            return status;
        *households = (struct households){ .known = true, .others = count_others(&residents) };
    }
    *out_count = households->others;
    return OK;
}
