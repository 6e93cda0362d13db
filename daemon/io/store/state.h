/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - Define the state of an open store, and list its tables.
 *
 * Only files in io/store/ use this header. Sizes below are in bytes, and integers are
 * big-endian. "gen" is a generation (see io/store.h), and "origin" is a chapter's code, padded
 * with NULs. Each format has a hex example in the file that writes it, which format_test.c
 * checks.
 *
 *  table     key                       value                                      file
 *  meta      name                      set by the caller; integers take 8         meta.c
 *  feeds     origin 16                 per tier: gen, horizon, head; then hold    feed.c
 *                                      and heartbeat
 *  records   gen 4, seq 8              one row: the tiers at this seq             row.c
 *  by_id     gen 4, id 16              the tiers held, and the seq of each        index.c
 *  removals  gen 4, seq 8              tombstone: the nil tiers 1, id 16          row.c
 *  sums      gen 4, tier 1             lanes 2048, count 8, bytes 8               sum.c
 *  census    gen 4, counter 6          count 8                                    census.c
 *  persons   hash 16, or one NUL       memberships 8                              person.c
 *  person_of origin 16, id 16          form 1, hash 16 if there is one            person.c
 *  heads     origin 16, epoch 8, seq 8 envelope                                   head.c
 *  evidence  origin 16, index 1        size 2, envelope, size 2, envelope         head.c
 *  private   id 16                     a MessagePack map                          origin.c
 *  history   number 8                  time 8, then the caller's value            origin.c
 *  invites   hash 32                   set by the caller                          origin.c
 *  builds    origin 16, tiers 1        progress of a staged fetch                 staging.c
 *  discards  gen 4                     tiers 1, origin 16, reached 8              discard.c
 *  kept      origin 16, epoch 8, hash  gen 4, tiers 1, size 2, envelope           retained.c
 *  offered   id 16                     epoch 8, seq 8, reissued seq 8, hq 1       retained.c
 *  erased    kind 1, hash 16           set by the caller                          erased.c
 *  cleared   node 16, origin 16        epoch 8, seq 8                             erased.c
 *
 * The names "builds", "kept" and "cleared" are part of the stored format. The code calls these
 * tables staging, retained and purged.
 *
 * A feed's newest row has the highest key in its generation. Rows are therefore appended, and
 * changes to any records touch the same few last pages. */
#ifndef CHAPTERD_STORE_STATE_H
#define CHAPTERD_STORE_STATE_H

#include "daemon/io/store.h"
#include "daemon/io/store/redo.h"

#include <lmdb.h>
#include <pthread.h>

/* X(name, LMDB's name) */
#define STORE_TABLES(X)                                                                        \
    X(META, "meta")                                                                            \
    X(FEEDS, "feeds")                                                                          \
    X(RECORDS, "records")                                                                      \
    X(BY_ID, "by_id")                                                                          \
    X(REMOVALS, "removals")                                                                    \
    X(SUMS, "sums")                                                                            \
    X(CENSUS, "census")                                                                        \
    X(PERSONS, "persons")                                                                      \
    X(PERSON_OF, "person_of")                                                                  \
    X(HEADS, "heads")                                                                          \
    X(EVIDENCE, "evidence")                                                                    \
    X(PRIVATE, "private")                                                                      \
    X(HISTORY, "history")                                                                      \
    X(INVITES, "invites")                                                                      \
    X(STAGING, "builds")                                                                       \
    X(DISCARDS, "discards")                                                                    \
    X(RETAINED, "kept")                                                                        \
    X(OFFERED, "offered")                                                                      \
    X(ERASED, "erased")                                                                        \
    X(PURGED, "cleared")

#define STORE_TABLE_ENUM(name, text) TABLE_##name,
enum table { STORE_TABLES(STORE_TABLE_ENUM) TABLE_COUNT };
#undef STORE_TABLE_ENUM

/* tiers, type, id, salt, length of the federation value, both values */
#define STORED_ROW_SIZE_MAX (2 + ID_SIZE + SALT_SIZE + 4 + TIERS_PUBLISHED * RECORD_SIZE_MAX)

struct store {
    MDB_env *env;
    MDB_dbi tables[TABLE_COUNT];
    uint64_t page_size;
    uint64_t map_pages;
    uint64_t reserve_pages; /* reserved for deletions (room.h) */
    int watch_fd;           /* a second descriptor of the data file; see status_of_write() */
    int full_errno;         /* why the last write ran out of space; 0: the map was full */
    bool failed;            /* a commit hit a disk error, which LMDB would not remember */
    pthread_t thread;       /* the thread that opened the store */
    _Atomic unsigned snapshots; /* the number of open snapshots */
    /* The single write transaction. Its cursors stay open, because the next key is usually on
     * the same page as the last. The records table has a second cursor, `tail`, for
     * appending. */
    struct {
        MDB_txn *handle;    /* stays open between turns only while the log has records */
        unsigned readers;   /* open reads that use this transaction */
        bool open;          /* a turn is writing */
        uint64_t room;      /* the approximate number of pages that it may use */
        enum status status; /* the first failure, after which LMDB's transaction is unusable */
        MDB_cursor *cursors[TABLE_COUNT];
        MDB_cursor *tail;
        uint8_t row[STORED_ROW_SIZE_MAX];
        size_t rows;   /* rows stored in this turn */
        size_t writes; /* puts and deletes in this turn, in all tables */
    } writer;
    struct redo redo;
};

#endif
