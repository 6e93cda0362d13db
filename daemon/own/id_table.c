/* SPDX-License-Identifier: MPL-2.0 */
/* id_table.c - Keep a hash table with chained buckets that doubles when it is full. */
#include "daemon/own/id_table.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define CAPACITY_MIN 64
#define CAPACITY_MAX (1u << 31)
#define LINK_GROUP 32

struct id_bucket {
    uint32_t first;  /* 1 + the index of the first entry; 0: none */
    uint32_t filter; /* one bit for each key, so that most misses read no entry */
};

static struct id_bucket *bucket_of(const struct id_table *table, const uint8_t key[ID_SIZE],
                                   uint32_t *out_bit)
{
    static const uint8_t seed[crypto_shorthash_KEYBYTES];
    uint32_t hash[crypto_shorthash_BYTES / sizeof(uint32_t)];

    crypto_shorthash((uint8_t *)hash, key, ID_SIZE, seed);
    *out_bit = 1u << hash[1] % 32;
    return &table->buckets[hash[0] & (table->capacity - 1)];
}

/* In a large table, each bucket is a cache miss.  Those of a group are fetched together. */
void id_table_link(struct id_table *table)
{
    while (table->linked < table->count) {
        const uint32_t count = MIN(table->count - table->linked, LINK_GROUP);
        struct id_entry *entries = &table->entries[table->linked];
        struct id_bucket *buckets[LINK_GROUP];
        uint32_t bits[LINK_GROUP];

        for (uint32_t i = 0; i < count; i++) {
            buckets[i] = bucket_of(table, entries[i].key, &bits[i]);
            __builtin_prefetch(buckets[i], 1);
        }
        for (uint32_t i = 0; i < count; i++) {
            entries[i].next = buckets[i]->first;
            buckets[i]->first = ++table->linked;
            buckets[i]->filter |= bits[i];
        }
    }
}

static uint32_t first_of(const struct id_table *table, const uint8_t key[ID_SIZE])
{
    uint32_t bit;
    const struct id_bucket *bucket = bucket_of(table, key, &bit);

    return bucket->filter & bit ? bucket->first : 0;
}

enum status id_table_reserve(struct id_table *table, uint64_t more)
{
    uint32_t capacity = CAPACITY_MIN;

    if (more <= table->capacity - table->count)
        return OK;
    if (more > CAPACITY_MAX - table->count)
        return NO_MEMORY;
    while (capacity < table->count + more)
        capacity *= 2;

    struct id_bucket *buckets = calloc(capacity, sizeof *buckets);
    struct id_entry *entries =
        buckets == NULL ? NULL : reallocarray(table->entries, capacity, sizeof *entries);

    if (entries == NULL) {
        free(buckets);
        return NO_MEMORY;
    }
    free(table->buckets);
    table->entries = entries;
    table->buckets = buckets;
    table->capacity = capacity;
    table->linked = 0;
    id_table_link(table);
    return OK;
}

void id_table_done(struct id_table *table)
{
    free(table->entries);
    free(table->buckets);
    memset(table, 0, sizeof *table);
}

enum status id_table_append(struct id_table *table, const uint8_t key[ID_SIZE],
                            const uint8_t id[ID_SIZE])
{
    if (id_table_reserve(table, 1) != OK)
        return NO_MEMORY;
    memcpy(table->entries[table->count].key, key, ID_SIZE);
    memcpy(table->entries[table->count].id, id, ID_SIZE);
    table->count++;
    return OK;
}

enum status id_table_add(struct id_table *table, const uint8_t key[ID_SIZE],
                         const uint8_t id[ID_SIZE])
{
    const enum status status = id_table_append(table, key, id);

    id_table_link(table);
    return status;
}

const struct id_entry *id_table_next(const struct id_table *table, const uint8_t key[ID_SIZE],
                                     const struct id_entry *after)
{
    if (table->count == 0)
        return NULL;
    for (uint32_t at = after != NULL ? after->next : first_of(table, key); at != 0;
         at = table->entries[at - 1].next)
        if (memcmp(table->entries[at - 1].key, key, ID_SIZE) == 0)
            return &table->entries[at - 1];
    return NULL;
}
