/* SPDX-License-Identifier: MPL-2.0 */
/* sum.h - forgets the sums of a number whose rows are gone. */
#ifndef CHAPTERD_STORE_SUM_H
#define CHAPTERD_STORE_SUM_H

#include "daemon/io/store.h"

enum status sum_forget(struct store_txn *txn, uint32_t generation, enum tier tier) MUST_CHECK;

#endif
