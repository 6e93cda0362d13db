/* SPDX-License-Identifier: MPL-2.0 */
/* redo.h - the redo log: a small turn is durable by one write and one flush.
 *
 * LMDB's write transaction stays open over many turns, and the puts and deletes of each are one
 * record of the log.  A *checkpoint* commits that transaction, as durably as ever, so the data
 * file is whole at any moment.  After a crash, and after a turn that failed, the transaction is
 * gone: the records are put into a new one. */
#ifndef CHAPTERD_STORE_REDO_H
#define CHAPTERD_STORE_REDO_H

#include "daemon/io/store.h"
#include "daemon/io/store/redo_file.h"

#include <lmdb.h>

/* Set in the format while the data file names a log.  So a version that knows no log refuses
 * the store, rather than go on without what was acknowledged. */
#define FORMAT_WITH_REDO (1ull << 32)

enum redo_state {
    REDO_NONE,  /* the data file names no log */
    REDO_OPEN,  /* it names this one, which takes records */
    REDO_SEALED /* it is of a former run, or room is short: the next checkpoint ends it */
};

struct redo {
    enum redo_state state;
    bool lost; /* it was not whole at the start, and the data file does not say so yet */
    bool checkpoint_asked;
    unsigned pause;   /* turns until it is tried again to make one */
    size_t writes;    /* in the records of this round */
    size_t body_size; /* of this turn; above REDO_BODY_MAX: it is not gathered any more */
    struct redo_file file;
};

/* Gathers a write of this turn: a value in two parts, or NULL for a delete. */
void redo_note(struct redo *redo, unsigned table, struct slice key, const struct slice *value);
/* Writes this turn's record.  AGAIN: the turn must be a checkpoint instead. */
enum status redo_append(struct store *store) MUST_CHECK;
/* Puts the records into a new transaction. */
enum status redo_replay(struct store *store, MDB_txn *txn) MUST_CHECK;
/* Commits txn, or aborts it.  If there is no log, and room for one of new_size (0: none is
 * wanted), it begins with this checkpoint. */
enum status redo_checkpoint(struct store *store, MDB_txn *txn, uint32_t new_size) MUST_CHECK;
/* An entry of meta as it is in a store without a log; false: it is not there. */
bool redo_strip(struct slice key, struct slice *value);

#endif
