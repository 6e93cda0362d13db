/* SPDX-License-Identifier: MPL-2.0 */
/* marker.h - Keep a compacted store from being mistaken for a restored backup.
 *
 * The daemon writes a marker into the store on each run, to detect later that its directory was
 * copied or restored (marker.c). Compaction also copies the data file, so compact.c calls this
 * module to give the new file a valid marker. */
#ifndef CHAPTERD_STORE_MARKER_H
#define CHAPTERD_STORE_MARKER_H

#include "daemon/io/store/filler.h"

/* Write the marker of a new run into the copy, whose data file is `fd`. `txn` reads the store.
 * DIR's marker file is not changed, and its id is recorded as the copy's previous id. After a
 * crash at any point, the directory is then not mistaken for a copy. */
enum status marker_put_copy(struct store_txn *txn, const char *dir, int fd,
                            struct filler *copy) MUST_CHECK;

#endif
