/* SPDX-License-Identifier: MPL-2.0 */
/* census.h - Delete the member counters of a discarded set of rows (a generation).
 *
 * discard.c calls this after it has deleted the rows. io/store.h declares the other counter
 * functions. */
#ifndef CHAPTERD_STORE_CENSUS_H
#define CHAPTERD_STORE_CENSUS_H

#include "daemon/io/store.h"

enum status census_forget(struct store_txn *txn, uint32_t generation) MUST_CHECK;

#endif
