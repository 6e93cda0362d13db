/* SPDX-License-Identifier: MPL-2.0 */
/* id_table.c - Keep a hash table with chained buckets that doubles when it is full. */
#include "daemon/own/id_table.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 64

static uint32_t *bucket_of(const struct id_table *table, const uint8_t key[ID_SIZE])
{
    static const uint8_t seed[crypto_shorthash_KEYBYTES];
    uint8_t hash[crypto_shorthash_BYTES];
    uint32_t number;

    crypto_shorthash(hash, key, ID_SIZE, seed);
    memcpy(&number, hash, sizeof number);
    return &table->buckets[number & (table->capacity - 1)];
}

static void link_entry(struct id_table *table, uint32_t index)
{
    uint32_t *bucket = bucket_of(table, table->entries[index].key);

    table->entries[index].next = *bucket;
    *bucket = index + 1;
}

static enum status grow(struct id_table *table)
{
    const uint32_t capacity = table->capacity == 0 ? CAPACITY_MIN : 2 * table->capacity;
    uint32_t *buckets = calloc(capacity, sizeof *buckets);
    struct id_entry *entries =
        buckets == NULL ? NULL : realloc(table->entries, capacity * sizeof *entries);

    if (entries == NULL) {
        free(buckets);
        return NO_MEMORY;
    }
    free(table->buckets);
    table->entries = entries;
    table->buckets = buckets;
    table->capacity = capacity;
    for (uint32_t i = 0; i < table->count; i++)
        link_entry(table, i);
    return OK;
}

void id_table_done(struct id_table *table)
{
    free(table->entries);
    free(table->buckets);
    memset(table, 0, sizeof *table);
}

enum status id_table_add(struct id_table *table, const uint8_t key[ID_SIZE],
                         const uint8_t id[ID_SIZE])
{
    if (table->count == table->capacity && grow(table) != OK)
        return NO_MEMORY;
    memcpy(table->entries[table->count].key, key, ID_SIZE);
    memcpy(table->entries[table->count].id, id, ID_SIZE);
    link_entry(table, table->count++);
    return OK;
}

const struct id_entry *id_table_next(const struct id_table *table, const uint8_t key[ID_SIZE],
                                     const struct id_entry *after)
{
    if (table->count == 0)
        return NULL;
    for (uint32_t at = after != NULL ? after->next : *bucket_of(table, key); at != 0;
         at = table->entries[at - 1].next)
        if (memcmp(table->entries[at - 1].key, key, ID_SIZE) == 0)
            return &table->entries[at - 1];
    return NULL;
}
