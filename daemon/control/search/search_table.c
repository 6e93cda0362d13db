/* SPDX-License-Identifier: MPL-2.0 */
/* search_table.c - Keep search entries in a list for scanning and hash tables for lookups. */
#include "daemon/control/search/search_table.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 64
#define ENTRIES_AHEAD 16 /* prefetch distance, since a scan mostly waits for memory */

static struct search_entry **bucket_of(const struct search_table *table,
                                       const uint8_t id[ID_SIZE])
{
    uint64_t hash;

    (void)crypto_shorthash((uint8_t *)&hash, id, ID_SIZE, table->key);
    return &table->buckets[hash & (table->capacity - 1)];
}

/* The key is already a hash, so multiplying by a secret odd number is enough. */
static uint32_t *ring_of(const struct search_table *table, enum trait trait, uint64_t key)
{
    uint64_t secret;

    memcpy(&secret, table->key, sizeof secret);
    return &table->slots[(key * (secret | 1) >> 32) * table->capacity >> 32][trait].first;
}

static void link_traits(struct search_table *table, uint32_t place)
{
    for (enum trait trait = 0; trait < TRAIT_COUNT; trait++) {
        const uint64_t key = table->traits[place].keys[trait];
        struct trait_slot *slot = &table->slots[place][trait];
        uint32_t *first = ring_of(table, trait, key);

        if (key == 0)
            continue;
        if (*first == SEARCH_NO_PLACE)
            *first = slot->previous = place;
        slot->next = *first;
        slot->previous = table->slots[*first][trait].previous;
        table->slots[slot->previous][trait].next = place;
        table->slots[slot->next][trait].previous = place;
    }
}

static void unlink_traits(struct search_table *table, uint32_t place)
{
    for (enum trait trait = 0; trait < TRAIT_COUNT; trait++) {
        const uint64_t key = table->traits[place].keys[trait];
        const struct trait_slot *slot = &table->slots[place][trait];
        uint32_t *first = ring_of(table, trait, key);

        if (key == 0)
            continue;
        if (*first == place)
            *first = slot->next == place ? SEARCH_NO_PLACE : slot->next;
        table->slots[slot->previous][trait].next = slot->next;
        table->slots[slot->next][trait].previous = slot->previous;
    }
}

uint32_t search_table_find(const struct search_table *table, enum trait trait, uint64_t key,
                           uint32_t after)
{
    const uint32_t first =
        table->count == 0 || key == 0 ? SEARCH_NO_PLACE : *ring_of(table, trait, key);
    uint32_t place = after == SEARCH_NO_PLACE ? first : after;

    while (place != SEARCH_NO_PLACE &&
           (place == after || table->traits[place].keys[trait] != key))
        if ((place = table->slots[place][trait].next) == first)
            return SEARCH_NO_PLACE;
    return place;
}

static void link_entry(struct search_table *table, struct search_entry *item)
{
    struct search_entry **bucket = bucket_of(table, item->id);

    item->next = *bucket;
    *bucket = item;
    link_traits(table, item->place);
}

static bool grow(struct search_table *table)
{
    size_t capacity = CAPACITY_MIN;

    while (capacity <= table->capacity || capacity < table->expected)
        capacity *= 2;

    struct search_entry **list =
        reallocarray(table->list, capacity, sizeof(struct search_entry *));
    struct search_entry **buckets;
    struct traits *traits;
    void *slots;

    if (list == NULL)
        return false;
    table->list = list;
    if ((traits = reallocarray(table->traits, capacity, sizeof *traits)) == NULL)
        return false;
    table->traits = traits;
    if ((slots = reallocarray(table->slots, capacity, sizeof *table->slots)) == NULL)
        return false;
    table->slots = slots;
    if ((buckets = calloc(capacity, sizeof(struct search_entry *))) == NULL)
        return false;
    free(table->buckets);
    table->buckets = buckets;
    table->capacity = capacity;
    memset(slots, 0xff, capacity * sizeof *table->slots); /* SEARCH_NO_PLACE */
    crypto_shorthash_keygen(table->key);
    for (size_t i = 0; i < table->count; i++)
        link_entry(table, list[i]);
    return true;
}

bool search_table_put(struct search_table *table, struct search_entry *item,
                      const struct traits *traits)
{
    search_table_remove(table, item->id);
    if (table->count == table->capacity && !grow(table)) {
        search_entry_free(item);
        return false;
    }
    item->place = (uint32_t)table->count;
    table->traits[table->count] = *traits;
    table->list[table->count++] = item;
    link_entry(table, item);
    return true;
}

const struct search_entry *search_table_at(const struct search_table *table, size_t place)
{
    if (place + ENTRIES_AHEAD < table->count) {
        const struct search_entry *soon = table->list[place + ENTRIES_AHEAD / 2];

        __builtin_prefetch(table->list[place + ENTRIES_AHEAD]);
        __builtin_prefetch(table->list[place + ENTRIES_AHEAD]->text);
        __builtin_prefetch(soon->text + soon->values_at);
        __builtin_prefetch(soon->text + soon->tags_at);
    }
    return table->list[place];
}

struct search_entry *search_table_get(const struct search_table *table,
                                      const uint8_t id[ID_SIZE])
{
    struct search_entry *item = table->count == 0 ? NULL : *bucket_of(table, id);

    while (item != NULL && memcmp(item->id, id, ID_SIZE) != 0)
        item = item->next;
    return item;
}

void search_table_remove(struct search_table *table, const uint8_t id[ID_SIZE])
{
    struct search_entry **at;
    struct search_entry *item = search_table_get(table, id);

    if (item == NULL)
        return;
    for (at = bucket_of(table, id); *at != item;)
        at = &(*at)->next;
    *at = item->next;
    unlink_traits(table, item->place);
    if (item->place != --table->count) {
        unlink_traits(table, (uint32_t)table->count);
        table->list[item->place] = table->list[table->count];
        table->traits[item->place] = table->traits[table->count];
        table->list[item->place]->place = item->place;
        link_traits(table, item->place);
    }
    search_entry_free(item);
}

void search_table_done(struct search_table *table)
{
    for (size_t i = 0; i < table->count; i++)
        search_entry_free(table->list[i]);
    free(table->slots);
    free(table->traits);
    free(table->list);
    free(table->buckets);
    memset(table, 0, sizeof *table);
}
