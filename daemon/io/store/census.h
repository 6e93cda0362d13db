/* SPDX-License-Identifier: MPL-2.0 */
/* census.h - forgets the counters of a number whose rows are gone. */
#ifndef CHAPTERD_STORE_CENSUS_H
#define CHAPTERD_STORE_CENSUS_H

#include "daemon/io/store.h"

enum status census_forget(struct store_txn *txn, uint32_t generation) MUST_CHECK;

#endif
