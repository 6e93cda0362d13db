/* SPDX-License-Identifier: MPL-2.0 */
/* entries.h - Serialize all the store's entries for a backup, and read them back.
 *
 * io/backup.c writes and checks the entries, and install.c creates a store from them. */
#ifndef CHAPTERD_STORE_ENTRIES_H
#define CHAPTERD_STORE_ENTRIES_H

#include "daemon/io/store.h"
#include "proto/base/byte_range.h"

/* Take the next bytes.  An unchanged entry always comes in the same calls, and alone. */
typedef enum status entries_put(void *context, struct slice bytes);
/* Write the entries.  Leave out the feeds of all chapters but `only`, unless that is NULL. */
enum status entries_write(struct store_txn *txn, const char *only, entries_put *put,
                          void *context) MUST_CHECK;

/* Check the format of the entries. Like the functions below, this returns INVALID if they are
 * malformed, and UNSUPPORTED if they have a different number of tables than this version. */
enum status entries_check(const struct byte_range *bytes) MUST_CHECK;
/* Copy a value of the meta table into the buffer.  Return NOT_FOUND if there is none. */
enum status entries_get_meta(const struct byte_range *bytes, const char *name, uint8_t *out,
                             size_t out_size, struct slice *out_value) MUST_CHECK;
/* Create an LMDB environment from the entries, in the directory `path`. */
enum status entries_fill(const struct byte_range *bytes, const char *path,
                         uint64_t map_size) MUST_CHECK;
/* Compare the entries with those in the store. Return EXISTS if they differ. */
enum status entries_match(const struct byte_range *bytes, struct store *store) MUST_CHECK;

#endif
