/* SPDX-License-Identifier: MPL-2.0 */
/* search_table.h - Hold the index entries of one chapter's members in memory.
 *
 * The table has one entry per member.  search_index.c fills it, and find.c scans it for each
 * search. */
#ifndef CHAPTERD_CONTROL_SEARCH_SEARCH_TABLE_H
#define CHAPTERD_CONTROL_SEARCH_SEARCH_TABLE_H

#include "daemon/control/search/search_entry.h"
#include "daemon/control/search/traits.h"

#define SEARCH_NO_PLACE UINT32_MAX

/* One slot of a trait's hash table.  The entries of a bucket form a ring, so that one of many
 * namesakes is removed without a search. */
struct trait_slot {
    uint32_t first;          /* of the bucket with this number, or SEARCH_NO_PLACE */
    uint32_t previous, next; /* of the entry at this place */
};

/* A zeroed table is empty. */
struct search_table {
    size_t expected;               /* entries; growing rehashes all of them in one turn */
    struct search_entry **list;    /* in no order */
    struct traits *traits;         /* in the order of list */
    struct search_entry **buckets; /* by id */
    struct trait_slot (*slots)[TRAIT_COUNT];
    size_t count;
    size_t capacity; /* of the four arrays; a power of two */
    uint8_t key[16]; /* secret hash key, because other nodes choose the ids */
};

/* Add an entry, or replace the one with its id.  The table takes the entry over even if memory
 * runs out, in which case the result is false. */
bool search_table_put(struct search_table *table, struct search_entry *item,
                      const struct traits *traits) MUST_CHECK;
/* Return an entry during a scan of the list, and prefetch a later one. */
const struct search_entry *search_table_at(const struct search_table *table, size_t place);
/* Return the place of the next entry with this key, or SEARCH_NO_PLACE.  `after` is the
 * previous result, or SEARCH_NO_PLACE to start. */
uint32_t search_table_find(const struct search_table *table, enum trait trait, uint64_t key,
                           uint32_t after);
/* Return the entry with this id, or NULL. */
struct search_entry *search_table_get(const struct search_table *table,
                                      const uint8_t id[ID_SIZE]);
void search_table_remove(struct search_table *table, const uint8_t id[ID_SIZE]);
void search_table_done(struct search_table *table);

#endif
