/* SPDX-License-Identifier: MPL-2.0 */
/* meta.h - the store's own names among the small named values. */
#ifndef CHAPTERD_STORE_META_H
#define CHAPTERD_STORE_META_H

#include "daemon/io/store.h"

#define META_OWN "store." /* they all begin with this, and no caller's does */
#define META_FORMAT META_OWN "format"
#define META_GENERATION META_OWN "number"   /* the newest number given out */
#define META_MARKER META_OWN "marker"       /* which run wrote last: marker.c */
#define META_DISK META_OWN "disk"           /* on which file system: marker.c */
#define META_HISTORY META_OWN "history"     /* the newest entry's number */
#define META_REDO META_OWN "redo"           /* the log that belongs to it: redo.c */
#define META_REDO_LOST META_OWN "redo_lost" /* until the marker is renewed */
/* As store_get_meta_uint and store_put_meta_uint, for these. */
enum status meta_get_own(struct store_txn *txn, const char *name, uint64_t *out) MUST_CHECK;
enum status meta_put_own(struct store_txn *txn, const char *name, uint64_t value) MUST_CHECK;

#endif
