/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - what an open store is, and a map of everything that is in it.
 *
 * All numbers are big-endian.  An origin is its code, padded with NULs to 16 bytes.  The worked
 * hex of each format stands beside the code that writes it, and format_test.c checks it.
 *
 * table      key                        value                                      file
 * meta       name                       the caller's; numbers as 8 bytes           meta.c
 * feeds      origin 16                  number, horizon, head of both; hold; beat  feed.c
 * records    number 4, seq 8            one row: the tiers that are at this seq    row.c
 * by_id      number 4, id 16            which tiers are held, and their seq        index.c
 * removals   number 4, seq 8            tiers that are nil 1, id 16                row.c
 * sums       number 4, tier 1           lanes 2048, count 8, bytes 8               sum.c
 * census     number 4, counter 6        count 8                                    census.c
 * persons    hash 16, or one NUL        memberships 8                              person.c
 * person_of  origin 16, id 16           form 1, hash 16 if there is one            person.c
 * heads      origin 16, epoch 8, seq 8  envelope                                   head.c
 * evidence   origin 16, number 1        size 2, envelope, size 2, envelope         head.c
 * private    id 16                      a MessagePack map                          origin.c
 * history    number 8                   time 8, the caller's                       origin.c
 * invites    hash 32                    the caller's                               origin.c
 * builds     origin 16, tiers 1         progress of a transfer                     build.c
 * discards   number 4                   tiers 1, origin 16, reached 8              discard.c
 * kept       origin 16, epoch 8, hash   number 4, tiers 1, size 2, envelope        kept.c
 * offered    id 16                      epoch 8, seq 8, seq of the new one 8, hq 1 kept.c
 * erased     kind 1, hash 16            the caller's                               erased.c
 * cleared    node 16, origin 16         epoch 8, seq 8                             erased.c
 *
 * A feed's newest row has the highest key of its number.  So rows are appended: changes touch
 * the same last pages, whichever records they are of. */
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
    uint64_t reserve_pages; /* kept for removals */
    int watch_fd;           /* of the data file: see status_of_write */
    int full_errno;         /* why the last write had no room; 0: the map ended */
    bool failed;            /* a commit failed in the disk: LMDB would go on as if it had not */
    pthread_t thread;       /* that opened it */
    _Atomic unsigned snapshots; /* that are open */
    /* The one write transaction.  Its cursors stay open, because the next key mostly lies in
     * the same page as the last one.  Records have a second one, `tail`, where rows are
     * appended. */
    struct {
        MDB_txn *handle;    /* between two turns only while the log has records */
        unsigned readers;   /* that read through it */
        bool open;          /* a turn writes */
        uint64_t room;      /* pages that it may use, about */
        enum status status; /* the first failure: LMDB's transaction is dead after it */
        MDB_cursor *cursors[TABLE_COUNT];
        MDB_cursor *tail;
        uint8_t row[STORED_ROW_SIZE_MAX];
        size_t rows;   /* put in this turn */
        size_t writes; /* its puts and deletes, in all tables */
    } writer;
    struct redo redo;
};

#endif
