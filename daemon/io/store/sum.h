/* SPDX-License-Identifier: MPL-2.0 */
/* sum.h - Delete the stored checksum of a discarded set of rows (a generation).
 *
 * discard.c calls this after it has deleted the rows. io/store.h declares the other functions
 * for sums. */
#ifndef CHAPTERD_STORE_SUM_H
#define CHAPTERD_STORE_SUM_H

#include "daemon/io/store.h"

enum status sum_forget(struct store_txn *txn, uint32_t generation, enum tier tier) MUST_CHECK;

#endif
