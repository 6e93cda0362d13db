/* SPDX-License-Identifier: MPL-2.0 */
/* entries.h - Serialize all the store's entries for a backup, and read them back.
 *
 * io/backup.c writes and checks the entries, and install.c creates a store from them. */
#ifndef CHAPTERD_STORE_ENTRIES_H
#define CHAPTERD_STORE_ENTRIES_H

#include "daemon/io/store.h"
#include "proto/base/byte_range.h"

typedef enum status entries_put(void *context, struct slice bytes);
enum status entries_write(struct store *store, entries_put *put, void *context) MUST_CHECK;

/* Check the format of the entries. Like the functions below, this returns INVALID if they are
 * malformed, and UNSUPPORTED if they have a different number of tables than this version. */
enum status entries_check(const struct byte_range *bytes) MUST_CHECK;
/* Create an LMDB environment from the entries, in the directory `path`. */
enum status entries_fill(const struct byte_range *bytes, const char *path,
                         uint64_t map_size) MUST_CHECK;
/* Compare the entries with those in the store. Return EXISTS if they differ. */
enum status entries_match(const struct byte_range *bytes, struct store *store) MUST_CHECK;

#endif
