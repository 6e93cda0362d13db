/* SPDX-License-Identifier: MPL-2.0 */
/* id_table.h - Map 16-byte keys to record ids, in memory.
 *
 * This growing hash table avoids a scan for each member of a batch.  A key may have several
 * ids.  A zeroed struct is an empty table. */
#ifndef CHAPTERD_OWN_ID_TABLE_H
#define CHAPTERD_OWN_ID_TABLE_H

#include "proto/record.h"

struct id_entry {
    uint8_t key[ID_SIZE];
    uint8_t id[ID_SIZE];
    uint32_t next; /* 1 + the index of the bucket's next entry; 0: none */
};

struct id_table {
    struct id_entry *entries;
    struct id_bucket *buckets;
    uint32_t count, capacity;
    uint32_t linked; /* the entries that are in their buckets */
};

/* Free the entries and leave an empty table. */
void id_table_done(struct id_table *table);
/* Make room for this many more entries, so that adding them rehashes nothing. */
enum status id_table_reserve(struct id_table *table, uint64_t more) MUST_CHECK;
enum status id_table_add(struct id_table *table, const uint8_t key[ID_SIZE],
                         const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Add many entries more quickly.  They are found only after id_table_link(). */
enum status id_table_append(struct id_table *table, const uint8_t key[ID_SIZE],
                            const uint8_t id[ID_SIZE]) MUST_CHECK;
void id_table_link(struct id_table *table);
/* Return the key's next entry after `after`, or its first if `after` is NULL.  Returns NULL at
 * the end.  Entries stay valid until the table changes. */
const struct id_entry *id_table_next(const struct id_table *table, const uint8_t key[ID_SIZE],
                                     const struct id_entry *after);

#endif
