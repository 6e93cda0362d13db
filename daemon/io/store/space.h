/* SPDX-License-Identifier: MPL-2.0 */
/* space.h - Track the free space in LMDB's map, and reserve some of it for deletions.
 *
 * In LMDB even a deletion needs free pages. The last part of the map is therefore reserved, so
 * that an operator can still remove members from a full store. txn.c measures the free space
 * before each write transaction, and row.c and origin.c refuse new data when only the reserve
 * is left. */
#ifndef CHAPTERD_STORE_SPACE_H
#define CHAPTERD_STORE_SPACE_H

#include "daemon/io/store.h"

/* Measure the map and set the size of the reserve. Call this when the store is opened. */
void space_reserve(struct store *store);
/* Get the number of pages that the next write transaction may use. */
enum status space_left(struct store *store, uint64_t *out_pages) MUST_CHECK;
/* Return NO_SPACE if only the reserve is left. The transaction may then make only writes that
 * free space. */
enum status space_check_growth(struct store *store) MUST_CHECK;

#endif
