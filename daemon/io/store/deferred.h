/* SPDX-License-Identifier: MPL-2.0 */
/* deferred.h - Put off the scattered writes of a burst of updates, and merge them in key order.
 *
 * An update appends a row, but it also deletes the old row and changes an index entry. Those
 * two writes cost a whole page each. During a burst they go into a list instead, which each
 * checkpoint appends to a journal in the data file. A later *merge* sorts the list and applies
 * it, so that many writes share a page.
 *
 * The new index entries of a long snapshot are scattered too, and are deferred in the same way.
 *
 * table.c looks up every key in the list, so no other code can tell whether a write was
 * deferred. The redo log records it like any other write.
 *
 * Functions that return int return 0 or one of LMDB's error codes. */
#ifndef CHAPTERD_STORE_DEFERRED_H
#define CHAPTERD_STORE_DEFERRED_H

#include "daemon/io/store.h"

#include <lmdb.h>

/* The deferred writes that one transaction sees. Transactions may share a list. */
struct deferred;

/* Set store->deferred.list to the journal's contents at the start of `txn`. For a write, make
 * sure that no snapshot shares it. */
int deferred_refresh(struct store *store, MDB_txn *txn, bool writing) MUST_CHECK;
/* Get the list for a snapshot, which must release it. */
int deferred_for_snapshot(struct store *store, MDB_txn *txn, bool may_share,
                          struct deferred **out_list) MUST_CHECK;
void deferred_release(struct deferred **list);

/* Get the key's value from the list, which may be NULL. Return NOT_FOUND if the key counts as
 * deleted, and AGAIN if LMDB is up to date. */
enum status deferred_get(const struct deferred *list, unsigned table, struct slice key,
                         struct slice *out_value) MUST_CHECK;
/* Get the first key whose insertion into by_id was deferred, from `from` on or, if `after`,
 * above it. A later write may have deleted it. Return NOT_FOUND if there is none. */
enum status deferred_next_new(struct deferred *list, struct slice from, bool after,
                              struct slice *out_key) MUST_CHECK;
/* Defer a write. An empty value deletes the key. Only keys of by_id may be new. Return false if
 * the caller must write to LMDB instead. */
bool deferred_add(struct store *store, unsigned table, struct slice key, struct slice value,
                  bool is_new);
/* Apply the key's deferred write now, if it has one. Call this before writing to LMDB. */
int deferred_settle(struct store *store, MDB_txn *txn, unsigned table,
                    struct slice key) MUST_CHECK;
/* Append the new writes to the journal, and commit. The transaction ends in every case. */
int deferred_commit(struct store *store, MDB_txn *txn) MUST_CHECK;
/* Do the work of store_merge_deferred(). The data file must have all turns. */
enum status deferred_merge(struct store *store, size_t max) MUST_CHECK;

/* The store's own list, and the progress of its merge. */
struct deferred_state {
    struct deferred *list;
    bool is_long;    /* a merge is worthwhile even while updates go on */
    uint32_t *order; /* the list's first `count` indexes in key order; NULL if not merging */
    size_t count;
    size_t merged;
};
void deferred_done(struct deferred_state *state);

#endif
