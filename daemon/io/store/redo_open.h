/* SPDX-License-Identifier: MPL-2.0 */
/* redo_open.h - Find and check the write-ahead log (redo log) that belongs to a store.
 *
 * open.c calls this once while it opens the store.  It is separate from redo.c because it reads
 * through transactions and tables, which in turn call redo.c to log their writes. */
#ifndef CHAPTERD_STORE_REDO_OPEN_H
#define CHAPTERD_STORE_REDO_OPEN_H

#include "daemon/io/store.h"

/* Open the log in the store's directory, `path`.  Changes no file. */
enum status redo_open(struct store *store, const char *path) MUST_CHECK;

#endif
