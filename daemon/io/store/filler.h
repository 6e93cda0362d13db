/* SPDX-License-Identifier: MPL-2.0 */
/* filler.h - Bulk-load sorted entries into a new LMDB environment.
 *
 * Compaction (compact.c) and restoring a backup (entries.c) use this. The pages of the new
 * environment have never held other data, so they contain no remains of deleted records. */
#ifndef CHAPTERD_STORE_FILLER_H
#define CHAPTERD_STORE_FILLER_H

#include "daemon/io/store/state.h"

/* It is safe to close a filler that is zeroed or already closed. */
struct filler {
    MDB_env *env;
    MDB_txn *txn; /* NULL between transactions */
    MDB_dbi tables[TABLE_COUNT];
    size_t puts;  /* in this transaction */
    size_t bytes; /* the size of those puts */
};
/* Create the environment in the existing directory `path`. */
enum status filler_open(const char *path, uint64_t map_size,
                        struct filler *out_filler) MUST_CHECK;
/* Append an entry. A table's keys must come in ascending order, or this returns EXISTS. */
enum status filler_put(struct filler *filler, enum table table, struct slice key,
                       struct slice value) MUST_CHECK;
/* Do the same, but let the caller write the whole value, before the next call. */
enum status filler_reserve(struct filler *filler, enum table table, struct slice key,
                           size_t size, uint8_t **out_value) MUST_CHECK;
/* Add or replace an entry at any position, or delete it if `value` is NULL. */
enum status filler_set(struct filler *filler, enum table table, struct slice key,
                       const struct slice *value) MUST_CHECK;
enum status filler_count(struct filler *filler, enum table table,
                         uint64_t *out_count) MUST_CHECK;
enum status filler_commit(struct filler *filler) MUST_CHECK; /* more entries may follow */
enum status filler_finish(struct filler *filler) MUST_CHECK; /* commits and syncs */
void filler_close(struct filler *filler);

#endif
