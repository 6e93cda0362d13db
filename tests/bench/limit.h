/* SPDX-License-Identifier: MPL-2.0 */
/* limit.h - Measure how fast this machine can do chapterd's essential work, with no overhead.
 *
 * bench.py runs the program limit as a baseline for chapterd.  It prints one JSON object.
 *
 *   limit import CSV DIR MEMBERS RECEIVERS          write, send, verify and store members
 *   limit write  CSV DIR WRITES RECEIVERS           time single writes until they are stored
 *   limit update CSV DIR MEMBERS RECEIVERS UPDATES  update members chosen at random
 *   limit sync   CSV DIR MEMBERS RECEIVERS          send the public fields to a new node
 *
 * One process writes and publishes, and each receiver is another process.  The program does
 * this work in the same way as chapterd:
 *   - It encodes the CSV's rows as MessagePack values in three visibility levels (tiers).
 *   - It computes the LtHash digest of both published tiers.
 *   - It signs once (Ed25519) and commits to LMDB at both ends for every 1,000 records.
 *     `write` does so for every record, and `sync` for every 8,000.
 *   - It publishes a record only after it is durable, with LMDB's default durability.
 *   - It uses PUB/SUB over CURVE and TCP on loopback.
 *   - The receiver parses strictly, verifies the signature and recomputes the digests.
 *
 * It leaves out what only a daemon needs: clients and their protocol, merging with existing
 * records, history, member counters, distinct persons, the index of sequence numbers, other
 * nodes' heads and heartbeats, multiple feeds, quotas, forks, gaps, relaying and access
 * control.  CURVE encrypts the connection, but any client that has the server's key may
 * subscribe.
 *
 *   limit.c          the command line and the processes
 *   limit_store.c    the LMDB table, which maps an id to its sequence number, salt and values
 *   limit_write.c    the CSV reader and the writer
 *   limit_receive.c  a receiver */
#ifndef CHAPTERD_BENCH_LIMIT_H
#define CHAPTERD_BENCH_LIMIT_H

#include <lmdb.h>
#include <stdatomic.h>

#include "proto/digest.h"
#include "proto/head.h"
#include "proto/record.h"
#include "tests/bench/bench.h"

#define ORIGIN "fr"
#define BATCH 1000 /* records under one signature, in one commit, in one message */
#define SYNC_COMMIT_MESSAGES 8
#define RECEIVERS_MAX 8
#define WRITES_MAX 100000
#define QUEUE_MESSAGES 64 /* on each side; a full one holds the writer up */

enum mode { MODE_IMPORT, MODE_WRITE, MODE_UPDATE, MODE_SYNC };

struct receiver {
    _Atomic uint64_t reached; /* seq that is stored and verified */
    int64_t stored_ns[WRITES_MAX];
};

/* What the processes share. */
struct shared {
    struct sign_key sign;
    char curve_public[41], curve_secret[41]; /* of the publisher */
    _Atomic uint64_t port;
    int64_t begun_ns[WRITES_MAX];
    struct receiver receivers[RECEIVERS_MAX];
};

struct job {
    enum mode mode;
    const char *dir;
    struct slice csv;
    uint64_t members, updates;
    unsigned receivers;
    struct shared *shared;
};

/* --- limit_store.c ---------------------------------------------------------------------- */

struct store {
    MDB_env *env;
    MDB_dbi rows;
    MDB_txn *txn;
    MDB_cursor *cursor;
};

struct record {
    struct change change;
    struct slice chapter; /* tier chapter: never sent */
};

void store_open(struct store *store, const char *dir, const char *name); /* makes it */
void store_close(struct store *store);
void store_begin(struct store *store);
void store_commit(struct store *store); /* durable */
void store_put(struct store *store, const struct record *record, unsigned flags);
bool store_get(struct store *store, const uint8_t id[ID_SIZE], struct record *out_record);
/* Its slices lie in the map. */
void record_of(const MDB_val *key, const MDB_val *value, struct record *out_record);

/* --- limit_write.c ---------------------------------------------------------------------- */
/* The file begins with bench.py's column names; returns what follows them. */
struct slice csv_begin(struct slice csv);
void write_all(const struct job *job); /* prints the result */

/* --- limit_receive.c -------------------------------------------------------------------- */
void receive_all(const struct job *job, unsigned number);

/* --- limit.c ---------------------------------------------------------------------------- */
extern const char *const mode_names[];
/* Waits until every receiver stands at seq. */
void wait_for_all(const struct job *job, uint64_t seq, unsigned pause_us);

#endif
