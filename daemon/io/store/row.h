/* SPDX-License-Identifier: MPL-2.0 */
/* row.h - Decode and delete rows, which are the stored versions of records.
 *
 * cursor.c and discard.c use these functions. row.c describes the format, and io/store.h
 * declares the public ones. */
#ifndef CHAPTERD_STORE_ROW_H
#define CHAPTERD_STORE_ROW_H

#include "daemon/io/store/state.h"

struct slice row_key(uint8_t buffer[ROW_KEY_SIZE], uint32_t generation, uint64_t seq);
/* Decode a stored key and value. The values in out_row point into `value`. Return false if they
 * are damaged. */
bool row_decode(struct slice key, struct slice value, struct change *out_row) MUST_CHECK;
/* Remove tiers from the row at (generation, seq) and from the index. The row must hold them.
 * If the index is damaged or does not lead to this row, change nothing and clear
 * *out_indexed. */
enum status row_drop_if_indexed(struct store_txn *txn, uint32_t generation, uint64_t seq,
                                unsigned tiers, const uint8_t id[ID_SIZE],
                                bool *out_indexed) MUST_CHECK;

#endif
