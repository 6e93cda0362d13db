/* SPDX-License-Identifier: MPL-2.0 */
/* open.h - Open a store in a directory other than DIR/db.
 *
 * compact.c and install.c use this to open a new store before they move it into place. */
#ifndef CHAPTERD_STORE_OPEN_H
#define CHAPTERD_STORE_OPEN_H

#include "daemon/io/store.h"

/* Like store_open(), but `path` is the directory that contains the data file. */
enum status open_at(const char *path, uint64_t map_size, struct store **out_store) MUST_CHECK;

#endif
