/* SPDX-License-Identifier: MPL-2.0 */
/* meta.h - Define the keys that the store reserves for itself in the meta table.
 *
 * The meta table holds small named values. Only files in io/store/ use these keys, and
 * turn/meta.h lists those of the rest of the daemon. */
#ifndef CHAPTERD_STORE_META_H
#define CHAPTERD_STORE_META_H

#include "daemon/io/store.h"

#define META_OWN "store." /* the prefix of every reserved key */
#define META_FORMAT META_OWN "format"
/* This bit is set in that value while the data file has a redo log, which META_REDO names. */
#define FORMAT_WITH_REDO (1ull << 32)
/* Format 1 also has a bit for a journal of deferred writes.  A backup has neither. */
#define FORMAT_WITH_PENDING (FORMAT_WITH_REDO | 1ull << 33)
/* All bits that are not part of the number.  Format 1 has a third, for range.h. */
#define FORMAT_FLAGS (FORMAT_WITH_PENDING | 1ull << 34)
/* the last generation allocated ("number" in the stored key) */
#define META_GENERATION META_OWN "number"
#define META_MARKER META_OWN "marker"      /* identifies the last run: marker.c */
#define META_DISK META_OWN "disk"          /* identifies its file system: marker.c */
#define META_HISTORY META_OWN "history"    /* the number of the last history entry */
#define META_REDO META_OWN "redo"          /* identifies the redo log: redo.c */
#define META_DEFERRED META_OWN "deferred." /* a prefix: deferred.c */
/* the log was lost; set until the marker is renewed */
#define META_REDO_LOST META_OWN "redo_lost"
/* Like store_get_meta_uint() and store_put_meta_uint(), for the reserved keys. */
enum status meta_get_own(struct store_txn *txn, const char *name, uint64_t *out) MUST_CHECK;
enum status meta_put_own(struct store_txn *txn, const char *name, uint64_t value) MUST_CHECK;

#endif
