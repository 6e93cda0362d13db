/* SPDX-License-Identifier: MPL-2.0 */
/* compact.h - Rewrite the data file without its deleted data, while the store stays in use.
 *
 * A compaction copies the store in slices, and then replaces the data file with the copy. The
 * new file has nothing that was deleted before the compaction began. It may have remains of
 * what was deleted later. The disk needs space for both files.
 *
 * erasure/purge.c calls these functions between turns, when no transaction is open except
 * snapshots. After an error, close the copy. The store is then still whole, but IO is fatal. */
#ifndef CHAPTERD_STORE_COMPACT_H
#define CHAPTERD_STORE_COMPACT_H

#include "daemon/io/store.h"

struct store_copy;

/* Begin to compact the store in DIR/db. `dir` must outlive the copy. */
enum status store_compact_begin(struct store *store, const char *dir,
                                struct store_copy **out_copy) MUST_CHECK;
/* Carry over the writes since the last call, and copy about `bytes` more. Call this after every
 * turn. Return AGAIN until the copy is complete. */
enum status store_compact_step(struct store_copy *copy, size_t bytes) MUST_CHECK;
/* Replace the data file with the complete copy. No other thread may use the store. Return AGAIN
 * while a snapshot is open. */
enum status store_compact_finish(struct store_copy *copy) MUST_CHECK;
/* Free the copy, and delete its file unless it is in place. Call this before store_close(). */
void store_compact_close(struct store_copy **copy);
/* Delete the copy that a killed daemon left in DIR. The caller must hold DIR's lock. */
void store_compact_clean(const char *dir);

#endif
