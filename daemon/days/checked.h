/* SPDX-License-Identifier: MPL-2.0 */
/* checked.h - Store a value in the meta table together with a checksum.
 *
 * LMDB does not notice a lost disk block inside a large value.  A feed has its signed digest
 * and can be fetched again, but the lists of voters have neither.  rolls.c and counted_lists.c
 * therefore store them through this module. */
#ifndef CHAPTERD_DAYS_CHECKED_H
#define CHAPTERD_DAYS_CHECKED_H

#include "daemon/io/store.h"

/* `value` may point into the store. */
enum status checked_put(struct store_txn *txn, const char *name, struct slice value) MUST_CHECK;
/* Get the value without its checksum.  Returns STORE_DAMAGED if they do not match. */
enum status checked_get(struct store_txn *txn, const char *name, struct slice *out) MUST_CHECK;
/* Drop the bytes of a damaged value, which may hold an erased person.  It stays damaged. */
enum status checked_wipe(struct store_txn *txn, const char *name) MUST_CHECK;

#endif
