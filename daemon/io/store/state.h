/* SPDX-License-Identifier: MPL-2.0 */
/* state.h - Define the state of an open store (the node's LMDB database), and list its tables.
 *
 * Only files in io/store/ use this header. The tables have these purposes:
 *
 *   meta       small named values
 *   feeds      for each chapter: which rows are current, and its newest signed state (head)
 *   records    the records, as rows in the order in which they were last changed
 *   by_id      an index from a record's id to its rows
 *   removals   an index of the rows that mark removed records (tombstones)
 *   sums       the running checksum of each set of rows (proto/digest.h)
 *   census     the member counters
 *   persons    at headquarters (HQ): the number of memberships for each e-mail address
 *   person_of  at HQ: the hash of each membership's e-mail address
 *   heads      each chapter's recent heads, kept to detect conflicting histories
 *   evidence   pairs of heads that prove such a conflict
 *   private    the member fields that never leave this node
 *   history    the audit trail of this node's edits
 *   invites    at HQ: the invitations to chapters
 *   builds     the progress of long fetches from peers
 *   discards   the sets of rows that await garbage collection
 *   kept       old copies of a chapter's data, which may hold changes that a recovery left out
 *   offered    the records that peers offered back to this node after its recovery
 *   erased     hashes by which erased members are recognized
 *   cleared    each node's confirmation that it has purged erased data from its files
 *
 * The names "builds", "kept" and "cleared" are part of the stored format. The code calls these
 * tables staging, retained and purged.
 *
 * In the formats below, the number after a field is its size in bytes. For example, "gen 4, seq
 * 8" is a 4-byte gen followed by an 8-byte seq. Integers are big-endian.
 *
 *   gen     generation: the local number of one set of a chapter's rows (io/store.h)
 *   seq     the sequence number of a change
 *   origin  the code of the chapter that wrote the data, padded with NULs
 *   tier    a group of fields with the same audience; "tiers" is a bit set of them
 *   epoch   the number of a chapter's signing period; each recovery starts a new one
 *
 * The file in the last column explains the other fields. It has a hex example of the format,
 * which format_test.c checks.
 *
 *   table      key                        value                                    file
 *   meta       name                       set by the caller; an integer is 8       meta.c
 *   feeds      origin 16                  per tier: gen, horizon, head; then hold  feed.c
 *                                         and heartbeat
 *   records    gen 4, seq 8               the record's tiers at this seq           row.c
 *   by_id      gen 4, id 16               the tiers held, and the seq of each      index.c
 *   removals   gen 4, seq 8               the removed tiers 1, id 16               row.c
 *   sums       gen 4, tier 1              lanes 2048, count 8, bytes 8             sum.c
 *   census     gen 4, counter 6           count 8                                  census.c
 *   persons    hash 16, or one NUL        memberships 8                            person.c
 *   person_of  origin 16, id 16           form 1, hash 16 if there is one          person.c
 *   heads      origin 16, epoch 8, seq 8  head                                     head.c
 *   evidence   origin 16, index 1         size 2, head, size 2, head               head.c
 *   private    id 16                      a MessagePack map                        origin.c
 *   history    number 8                   time 8, the caller's value or a range    history.c
 *   invites    hash 32                    set by the caller                        origin.c
 *   builds     origin 16, tiers 1         gen 4, peer 32, then the progress        staging.c
 *   discards   gen 4                      tiers 1, origin 16, last seq done 8      discard.c
 *   kept       origin 16, epoch 8, hash   gen 4, tiers 1, size 2, head             retained.c
 *   offered    id 16                      epoch 8, seq 8, reissued seq 8, hq 1     retained.c
 *   erased     kind 1, hash 16            set by the caller                        erased.c
 *   cleared    node 16, origin 16         epoch 8, seq 8                           erased.c
 *
 * A chapter's newest row has the highest key in its generation. Rows are therefore appended,
 * and changes to any records touch the same few last pages. */
#ifndef CHAPTERD_STORE_STATE_H
#define CHAPTERD_STORE_STATE_H

#include "daemon/io/store.h"
#include "daemon/io/store/boundary.h"
#include "daemon/io/store/deferred.h"
#include "daemon/io/store/gaps.h"
#include "daemon/io/store/range.h"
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

#define ROW_KEY_SIZE 12              /* generation, sequence number */
#define INDEX_KEY_SIZE (4 + ID_SIZE) /* generation, id */
/* tiers, type, id, salt, length of the federation value, both values */
#define STORED_ROW_SIZE_MAX (2 + ID_SIZE + SALT_SIZE + 4 + TIERS_PUBLISHED * RECORD_SIZE_MAX)

struct store {
    MDB_env *env;
    MDB_dbi tables[TABLE_COUNT];
    uint64_t page_size;
    uint64_t map_pages;
    uint64_t reserve_pages; /* reserved for deletions (space.h) */
    int watch_fd;           /* a second descriptor of the data file; see status_of_write() */
    int full_errno;         /* why the last write ran out of space; 0: the map was full */
    bool failed;            /* a commit hit a disk error, which LMDB would not remember */
    pthread_t thread;       /* the thread that opened the store */
    _Atomic unsigned snapshots; /* the number of open snapshots */
    /* During a compaction, table.c adds the table and key of each write. NULL otherwise. */
    struct mp_writer *written;
    /* The single write transaction. Its cursors stay open, because the next key is usually on
     * the same page as the last. The records table has a second cursor, `tail`, for
     * appending. */
    struct {
        MDB_txn *handle;    /* stays open between turns only while the log has records */
        unsigned readers;   /* open reads that use this transaction */
        bool open;          /* a turn is writing */
        uint64_t space;     /* the approximate number of pages that it may use */
        enum status status; /* the first failure, after which LMDB's transaction is unusable */
        MDB_cursor *cursors[TABLE_COUNT];
        struct gaps gaps;
        MDB_cursor *tail;
        bool tail_is_inside; /* `tail` has written a row that was not the last */
        struct range range;  /* the newest history entries, which are not in the table yet */
        uint8_t row[STORED_ROW_SIZE_MAX];
        size_t rows;   /* rows stored in this turn */
        size_t writes; /* puts and deletes in this turn, in all tables */
    } writer;
    struct boundaries boundaries[TABLE_COUNT];
    struct deferred_state deferred;
    struct redo redo;
};

#endif
