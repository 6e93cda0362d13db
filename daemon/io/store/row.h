/* SPDX-License-Identifier: MPL-2.0 */
/* row.h - Decode and delete rows, which are the stored versions of records.
 *
 * cursor.c and discard.c use these functions. row.c describes the format, and io/store.h
 * declares the public ones. */
#ifndef CHAPTERD_STORE_ROW_H
#define CHAPTERD_STORE_ROW_H

#include "daemon/io/store/state.h"

struct slice row_key(uint8_t buffer[ROW_KEY_SIZE], uint32_t generation, uint64_t seq);
/* Decode a stored key and value. The values in out_row point into `value`. */
enum status row_decode(struct slice key, struct slice value, uint32_t *out_generation,
                       struct change *out_row) MUST_CHECK;
/* Remove tiers from the row at (generation, seq) and from the index. The row must hold them. */
enum status row_drop(struct store_txn *txn, uint32_t generation, uint64_t seq, unsigned tiers,
                     const uint8_t id[ID_SIZE]) MUST_CHECK;

#endif
