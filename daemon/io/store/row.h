/* SPDX-License-Identifier: MPL-2.0 */
/* row.h - the stored form of rows, and taking tiers out of one. */
#ifndef CHAPTERD_STORE_ROW_H
#define CHAPTERD_STORE_ROW_H

#include "daemon/io/store.h"

#define ROW_KEY_SIZE 12 /* number, seq */
struct slice row_key(uint8_t buffer[ROW_KEY_SIZE], uint32_t generation, uint64_t seq);
/* Reads a stored key and value; out_row's values point into value. */
enum status row_decode(struct slice key, struct slice value, uint32_t *out_generation,
                       struct change *out_row) MUST_CHECK;
/* Takes tiers out of the row at (number, seq), which holds them, and out of the index. */
enum status row_drop(struct store_txn *txn, uint32_t generation, uint64_t seq, unsigned tiers,
                     const uint8_t id[ID_SIZE]) MUST_CHECK;

#endif
