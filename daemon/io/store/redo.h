/* SPDX-License-Identifier: MPL-2.0 */
/* redo.h - Make small transactions durable with one write and one flush, in a write-ahead log.
 *
 * LMDB's write transaction stays open across many iterations of the event loop (turns). table.c
 * collects each turn's puts and deletes, and txn.c appends them to this redo log as one record.
 * A *checkpoint* commits the LMDB transaction with a normal flush, so the data file is always
 * consistent. After a crash or a failed turn, the records are replayed into a new
 * transaction. */
#ifndef CHAPTERD_STORE_REDO_H
#define CHAPTERD_STORE_REDO_H

#include "daemon/io/store.h"
#include "daemon/io/store/redo_file.h"

#include <lmdb.h>

enum redo_state {
    REDO_NONE,  /* the data file refers to no log */
    REDO_OPEN,  /* the log accepts records */
    REDO_SEALED /* from an earlier run, or space is short; the next checkpoint ends it */
};

struct redo {
    enum redo_state state;
    /* the log was incomplete at startup, and the data file does not record that yet */
    bool lost;
    bool checkpoint_asked;
    unsigned pause;   /* turns to wait before trying again to create a log */
    size_t writes;    /* puts and deletes logged since the last checkpoint */
    size_t body_size; /* of this turn's record; collecting stops above REDO_BODY_MAX */
    struct redo_file file;
};

/* Add a write to this turn's record. `value` is an array of two parts, or NULL for a delete. */
void redo_note(struct redo *redo, unsigned table, struct slice key, const struct slice *value);
/* Append this turn's record. Return AGAIN if the turn must be committed as a checkpoint
 * instead. */
enum status redo_append(struct store *store) MUST_CHECK;
/* Replay the records into a new transaction. */
enum status redo_replay(struct store *store, MDB_txn *txn) MUST_CHECK;
/* Commit txn, or abort it on failure. If there is no log, also start one of new_size bytes,
 * unless new_size is 0 or disk space is short. */
enum status redo_checkpoint(struct store *store, MDB_txn *txn, uint32_t new_size) MUST_CHECK;
/* Convert a meta entry to what it would be in a store without a log or deferred writes.
 * Return false if the entry must be left out. */
bool redo_strip(struct slice key, struct slice *value);
/* Check that a meta entry refers to neither a log nor deferred writes. */
bool redo_is_stripped(struct slice key, struct slice value);

#endif
