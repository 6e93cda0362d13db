/* SPDX-License-Identifier: MPL-2.0 */
/* index.h - Look up a record's rows by its id, in the table by_id.
 *
 * Rows are keyed by sequence number, so this index maps an id to the sequence number of each
 * part (tier) of the record. Only row.c uses it. */
#ifndef CHAPTERD_STORE_INDEX_H
#define CHAPTERD_STORE_INDEX_H

#include "daemon/io/store.h"

struct row_index {
    unsigned tiers; /* the tiers that are stored; 0 if there is no entry */
    uint64_t seq[TIERS_PUBLISHED];
};
/* Get an entry. If there is none, return OK and an empty index. */
enum status index_get(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                      struct row_index *out_index) MUST_CHECK;
/* Do the same, but report an entry that does not parse in *out_sound instead of failing. */
enum status index_examine(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                          struct row_index *out_index, bool *out_sound) MUST_CHECK;
enum index_entry { INDEX_EXISTING, INDEX_NEW, INDEX_NEW_UNSORTED };
/* Store an entry. An empty index deletes it. */
enum status index_put(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                      const struct row_index *index, enum index_entry entry) MUST_CHECK;
/* Return the tiers that are stored at that sequence number. */
unsigned index_tiers_at(const struct row_index *index, uint64_t seq);

#endif
