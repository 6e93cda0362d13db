/* SPDX-License-Identifier: MPL-2.0 */
/* index.h - where the row of an id is: the table by_id.  Only row.c needs it. */
#ifndef CHAPTERD_STORE_INDEX_H
#define CHAPTERD_STORE_INDEX_H

#include "daemon/io/store.h"

struct row_index {
    unsigned tiers; /* held; none if there is no entry */
    uint64_t seq[TIERS_PUBLISHED];
};
/* OK and an empty index if there is no entry. */
enum status index_get(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                      struct row_index *out_index) MUST_CHECK;
/* An empty index deletes the entry. */
enum status index_put(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                      const struct row_index *index) MUST_CHECK;
/* The tiers that stand at seq. */
unsigned index_tiers_at(const struct row_index *index, uint64_t seq);

#endif
