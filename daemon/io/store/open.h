/* SPDX-License-Identifier: MPL-2.0 */
/* open.h - Open a store in a directory other than DIR/db, or reopen one.
 *
 * install.c opens a new store before it moves it into place, and compact.c reopens the store
 * after it has replaced the data file. */
#ifndef CHAPTERD_STORE_OPEN_H
#define CHAPTERD_STORE_OPEN_H

#include "daemon/io/store.h"

/* Like store_open(), but `path` is the directory that contains the data file. */
enum status open_at(const char *path, uint64_t map_size, struct store **out_store) MUST_CHECK;
/* Close and reopen the environment, without checking its pages. No transaction may be open.
 * IO is fatal. */
enum status open_again(struct store *store, const char *path) MUST_CHECK;

#endif
