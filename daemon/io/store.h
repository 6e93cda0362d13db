/* SPDX-License-Identifier: MPL-2.0 */
/* store.h - the node's one LMDB environment: rows of feeds, their sums, and what goes with
 * them.
 *
 * Reads and writes happen inside a store_txn.  What a write transaction put is visible to its
 * own reads, and to nobody else before store_commit_turn.  Slices that come out point into the
 * map: they are valid until the transaction ends or writes again.  The store judges nothing.
 *
 * A *number* is a local feed number: the rows, index, removals, sums and census of one origin's
 * tiers live under it.  A number counts only when the feed's record points to it.  So a
 * snapshot is built under a fresh number, and then the record is changed: the *flip*.
 *
 * LMDB's commits are always flushed; small turns go by a redo log (store/redo.h).
 * store/state.h has a map of the tables; the worked hex of each format stands beside the code
 * that writes it. */
#ifndef CHAPTERD_STORE_H
#define CHAPTERD_STORE_H

#include "daemon/io/full.h"
#include "proto/digest.h"
#include "proto/head.h"
#include "proto/record.h"

struct store;

/* Makes DIR/db: built in a temporary directory, synced, renamed, the parent synced.
 * EXISTS if there is one.  DENIED, NO_SPACE, IO. */
enum status store_create(const char *dir) MUST_CHECK;
/* Opens DIR/db and clears stale readers.  map_size is the upper bound of a sparse file, in
 * bytes.  NOT_FOUND, DENIED, STORE_NEWER, STORE_DAMAGED, ... */
enum status store_open(const char *dir, uint64_t map_size, struct store **out_store) MUST_CHECK;
void store_close(struct store **store);
/* Was DIR/db written by a program with addresses of another width?  Then store_open calls it
 * STORE_DAMAGED. */
bool store_is_foreign(const char *dir);
/* Writes the data file anew, without what was deleted.  No transaction may be open, and the
 * disk needs room for both files.  The store is closed and opened again: after a failure *store
 * is the old one, or NULL (fatal). */
enum status store_compact(struct store **store, const char *dir) MUST_CHECK;
/* Makes DIR/db of the entries of a backup: the next size bytes of fd.  EXISTS if there is one
 * with other entries.  INVALID, UNSUPPORTED: those bytes are no store's entries. */
enum status store_install(const char *dir, int fd, uint64_t size) MUST_CHECK;
/* From here on, when an open store turns out to be broken in the middle of a call (it became
 * shorter, the disk does not give a page, LMDB finds one that cannot be), `broken` is told what
 * was seen.  It must end the process: there is no way back from there. */
typedef void store_broken(const char *what);
void store_on_broken(store_broken *broken);
/* Why the last write had no room. */
enum full_cause store_full_cause(const struct store *store);
uint64_t store_file_bytes(struct store *store); /* size of the data file */
uint64_t store_used_bytes(struct store *store); /* pages in use of the file, in bytes */

/* Another process that reads a state from before the newest commit: until it ends, or ends its
 * transaction, the file grows.  It has had the store open since before this one (store/map.c).
 * Readers that have died are removed on the way. */
struct store_reader {
    int pid;
    uint64_t commits_since;
};
bool store_find_reader(struct store *store, struct store_reader *out);

/* Each run renews a marker at its start and at a clean stop, both in the store and in
 * DIR/STORE_MARKER_NAME.  The marker tells whether DIR was copied since, or its store put back
 * from a copy, or its redo log lost.  Renewing it ends the log. */
#define STORE_MARKER_NAME "run-marker"
enum status store_marker_check(struct store *store, const char *dir,
                               bool *out_copied) MUST_CHECK;
enum status store_marker_renew(struct store *store, const char *dir) MUST_CHECK;

struct store_txn {
    struct store *store;
    void *handle; /* NULL: none, or ended */
    bool writing;
};
/* All turns so far.  It must end before the next write begins, and one that begins inside a
 * write may see what that has put.  In another thread than store_open's it is a snapshot. */
enum status store_begin_read(struct store *store, struct store_txn *out_txn) MUST_CHECK;
/* The state of the last checkpoint, however long it is kept and whatever is written. */
enum status store_begin_snapshot(struct store *store, struct store_txn *out_txn) MUST_CHECK;
enum status store_begin_write(struct store *store, struct store_txn *out_txn) MUST_CHECK;
/* OK: this turn is durable, and may be acknowledged and published.  NO_SPACE: there is no room;
 * store_full_cause says why.  IO is fatal: the daemon must stop.  The transaction is over
 * either way. */
enum status store_commit_turn(struct store_txn *txn) MUST_CHECK;
/* The same by way of the redo log, DIR/db/STORE_REDO_NAME, which is made with log_size bytes if
 * there is none.  The turn outlives the process at once, and is durable after store_flush. */
#define STORE_REDO_NAME "redo.log"
#define STORE_REDO_SIZE (2u * 1024 * 1024)
enum status store_log_turn(struct store_txn *txn, uint32_t log_size) MUST_CHECK;
/* The same for a turn that only copies what other nodes have: the turns before it need not be
 * flushed first, so one flush serves many. */
enum status store_log_copy(struct store_txn *txn, uint32_t log_size) MUST_CHECK;
enum status store_flush(struct store *store) MUST_CHECK; /* OK or IO */
bool store_is_flushed(const struct store *store);
/* A commit or a flush has failed in the disk: the daemon must stop. */
bool store_has_failed(const struct store *store);
/* OK: all turns are in the data file.  No read may be open but snapshots.  AGAIN: a write is
 * open, and its commit will see to it.  NO_SPACE: the log keeps them. */
enum status store_checkpoint(struct store *store) MUST_CHECK;
bool store_checkpoint_is_due(const struct store *store); /* the log alone has some turns */
/* A checkpoint after which there is no log, and versions that know none open the store. */
enum status store_end_log(struct store *store) MUST_CHECK;
/* Frees the pages that LMDB keeps in memory since its largest transaction.  No other thread may
 * use the store.  AGAIN: not now.  IO is fatal. */
enum status store_give_memory_back(struct store *store) MUST_CHECK;
/* Puts and deletes of this transaction so far; 0 if it does not write. */
size_t store_writes(const struct store_txn *txn);
void store_abort(struct store_txn *txn); /* also ends a read; takes an ended one */

/* --- meta: small named values (identity of the federation, boot count, ...) --------------- */
/* NOT_FOUND */
enum status store_get_meta(struct store_txn *txn, const char *name,
                           struct slice *out) MUST_CHECK;
enum status store_put_meta(struct store_txn *txn, const char *name,
                           struct slice value) MUST_CHECK;
/* OK where there is none, too. */
enum status store_delete_meta(struct store_txn *txn, const char *name) MUST_CHECK;
/* In ascending order of those that begin with prefix: the first after `after` ("" for the
 * first).  NOT_FOUND. */
#define META_NAME_SIZE 80
enum status store_next_meta(struct store_txn *txn, const char *prefix, const char *after,
                            char out_name[META_NAME_SIZE], struct slice *out_value) MUST_CHECK;
/* 0 if absent */
enum status store_get_meta_uint(struct store_txn *txn, const char *name,
                                uint64_t *out) MUST_CHECK;
enum status store_put_meta_uint(struct store_txn *txn, const char *name,
                                uint64_t value) MUST_CHECK;

/* --- feeds: one record an origin ---------------------------------------------------------- */
enum feed_hold { FEED_OK = 0, FEED_FORKED = 1, FEED_DIVERGED = 2 }; /* why it is frozen */
struct store_feed_tier {
    uint32_t generation; /* 0: this tier is not held (yet) */
    struct signed_head head;
    uint64_t horizon; /* removals up to here are gone */
};
struct store_feed {
    char origin[CODE_SIZE];
    struct store_feed_tier tier[TIERS_PUBLISHED]; /* equal numbers share rows */
    enum feed_hold hold;
    uint64_t hold_epoch;     /* the epoch that is frozen */
    struct signed_beat beat; /* newest, size 0 if none */
};
enum status store_get_feed(struct store_txn *txn, const char *origin,
                           struct store_feed *out) MUST_CHECK;
enum status store_put_feed(struct store_txn *txn, const struct store_feed *feed) MUST_CHECK;
/* In ascending order of origin: the first feed with origin > after ("" for the first).
 * NOT_FOUND. */
enum status store_next_feed(struct store_txn *txn, const char *after,
                            struct store_feed *out) MUST_CHECK;
/* A number never used before in this environment, from 1. */
enum status store_new_generation(struct store_txn *txn, uint32_t *out_generation) MUST_CHECK;

/* --- rows --------------------------------------------------------------------------------- */
/* The newest version of id in each held tier.  NOT_FOUND if no tier holds it. */
struct store_row {
    enum record_type type;
    uint8_t id[ID_SIZE];
    unsigned tiers;
    uint64_t seq[TIERS_PUBLISHED]; /* equal in the ordinary case */
    uint8_t salt[SALT_SIZE];
    struct slice value[TIERS_PUBLISHED];
};
enum status store_get_row(struct store_txn *txn, uint32_t generation, const uint8_t id[ID_SIZE],
                          struct store_row *out) MUST_CHECK;
/* The lowest id above `after` that a row of the number has.  NOT_FOUND. */
enum status store_next_id(struct store_txn *txn, uint32_t generation,
                          const uint8_t after[ID_SIZE], uint8_t out_id[ID_SIZE]) MUST_CHECK;
/* Puts the tiers of change (change->tiers) as the newest version.  They leave the row at the
 * older seq, which goes when no tier is left in it, and stand at change->seq.  The list of
 * removals is kept; sums and census are the caller's. */
enum status store_put_row(struct store_txn *txn, uint32_t generation,
                          const struct change *change) MUST_CHECK;
/* How many rows this transaction has put so far; 0 if it does not write. */
size_t store_rows_put(const struct store_txn *txn);
/* Forgets the given tiers of id altogether (removals behind the horizon). */
enum status store_drop_row(struct store_txn *txn, uint32_t generation, unsigned tiers,
                           const uint8_t id[ID_SIZE]) MUST_CHECK;
/* Removals (value nil in any of tiers) with after < seq <= up_to, ascending: up to max ids. */
enum status store_list_removals(struct store_txn *txn, uint32_t generation, unsigned tiers,
                                uint64_t after, uint64_t up_to, uint8_t (*out_ids)[ID_SIZE],
                                size_t max, size_t *out_count) MUST_CHECK;

/* Rows of a number that hold any of tiers, by ascending seq from the first with seq > after.
 * If the tiers of a record stand at different seqs, each row has only its own.  Close the
 * cursor before the transaction ends, and do not write while it is open. */
struct store_cursor {
    void *handle;
    uint32_t generation;
    unsigned tiers;
    uint64_t after;
    bool started;
};
enum status store_cursor_open(struct store_txn *txn, uint32_t generation, unsigned tiers,
                              uint64_t after, struct store_cursor *out) MUST_CHECK;
/* NOT_FOUND at the end */
enum status store_cursor_next(struct store_cursor *cursor,
                              struct change *out_change) MUST_CHECK;
void store_cursor_close(struct store_cursor *cursor);
/* Rows with seq > after (any tier), counted up to max. */
enum status store_count_rows(struct store_txn *txn, uint32_t generation, uint64_t after,
                             uint64_t max, uint64_t *out_count) MUST_CHECK;

/* Sum of one tier under a number; an absent one is empty. */
enum status store_get_sum(struct store_txn *txn, uint32_t generation, enum tier tier,
                          struct digest_sum *out) MUST_CHECK;
enum status store_put_sum(struct store_txn *txn, uint32_t generation, enum tier tier,
                          const struct digest_sum *sum) MUST_CHECK;

/* --- census: counters under a number; number 0 is the whole view -------------------------- */
#define CENSUS_KEY_SIZE 6 /* dimension, kind, status, value (3 bytes at most, NUL-padded) */
/* A counter of zero is deleted. */
enum status store_census_add(struct store_txn *txn, uint32_t generation,
                             const uint8_t key[CENSUS_KEY_SIZE], int64_t delta) MUST_CHECK;
typedef enum status store_census_visit(void *context, const uint8_t key[CENSUS_KEY_SIZE],
                                       uint64_t count);
/* Visits the counters whose key starts with prefix (prefix_size 0 to 6). */
enum status store_census_scan(struct store_txn *txn, uint32_t generation, const uint8_t *prefix,
                              size_t prefix_size, store_census_visit *visit,
                              void *context) MUST_CHECK;
/* Adds (or subtracts) all counters of number to those of number 0: part of a flip. */
enum status store_census_merge(struct store_txn *txn, uint32_t generation, int sign) MUST_CHECK;

/* --- persons (HQ): how many memberships share a normalised e-mail ------------------------- */
#define PERSON_HASH_SIZE 16
enum person_form { PERSON_NONE, PERSON_ANONYMOUS, PERSON_HASHED };
/* States what a membership counts as: nothing, a person of its own (no e-mail), or the person
 * of that hash.  This replaces what was stated before.  The number of distinct persons is kept
 * with it. */
enum status store_set_person(struct store_txn *txn, const char *origin,
                             const uint8_t id[ID_SIZE], enum person_form form,
                             const uint8_t hash[PERSON_HASH_SIZE]) MUST_CHECK;
enum status store_person_count(struct store_txn *txn, uint64_t *out_count) MUST_CHECK;
struct store_membership {
    char origin[CODE_SIZE];
    uint8_t id[ID_SIZE];
    uint8_t hash[PERSON_HASH_SIZE];
    bool shared; /* another one has that hash, too */
};
/* Replaces it by the next that was stated, ascending by origin and id.  NOT_FOUND. */
enum status store_next_membership(struct store_txn *txn,
                                  struct store_membership *membership) MUST_CHECK;

/* --- heads and evidence ------------------------------------------------------------------- */
/* Remembers an accepted head; keeps the newest HEADS_KEPT of the origin. */
enum status store_put_head(struct store_txn *txn, const struct head *head,
                           struct slice envelope) MUST_CHECK;
/* Remembered heads of origin, ascending (epoch, seq): up to max. */
enum status store_list_heads(struct store_txn *txn, const char *origin, struct signed_head *out,
                             size_t max, size_t *out_count) MUST_CHECK;
/* Two envelopes that conflict; at most EVIDENCE_MAX an origin, known pairs are EXISTS. */
enum status store_put_evidence(struct store_txn *txn, const char *origin, struct slice a,
                               struct slice b) MUST_CHECK;
enum status store_list_evidence(struct store_txn *txn, const char *origin,
                                struct signed_head (*out)[2], size_t max,
                                size_t *out_count) MUST_CHECK;

/* --- the origin's own --------------------------------------------------------------------- */
/* Tier chapter: a map, never published. */
enum status store_get_private(struct store_txn *txn, const uint8_t id[ID_SIZE],
                              struct slice *out_map) MUST_CHECK;
/* size 0 deletes */
enum status store_put_private(struct store_txn *txn, const uint8_t id[ID_SIZE],
                              struct slice map) MUST_CHECK;
/* Audit trail: appended under an increasing number; value is MessagePack of the caller. */
enum status store_append_history(struct store_txn *txn, uint64_t time_s,
                                 struct slice value) MUST_CHECK;
/* The number of the newest entry that ever was; 0: there was none. */
enum status store_last_history(struct store_txn *txn, uint64_t *out_number) MUST_CHECK;
enum status store_prune_history(struct store_txn *txn, uint64_t before_s,
                                size_t max) MUST_CHECK;
/* Looks at up to max entries from number `from` on, and deletes those that are picked.
 * *out_next: where to go on, 0 when there are no more. */
typedef bool store_history_pick(void *context, struct slice value);
enum status store_purge_history(struct store_txn *txn, uint64_t from, size_t max,
                                store_history_pick *pick, void *context,
                                uint64_t *out_next) MUST_CHECK;
/* Newest first, from number < before (UINT64_MAX for the newest); the visitor stops it with
 * AGAIN. */
typedef enum status store_history_visit(void *context, uint64_t number, uint64_t time_s,
                                        struct slice value);
enum status store_scan_history(struct store_txn *txn, uint64_t before,
                               store_history_visit *visit, void *context) MUST_CHECK;
/* Hashes of what was erased and must not come back unnoticed; values are the caller's. */
#define ERASED_HASH_SIZE 16
enum erased_kind { ERASED_ID = 1, ERASED_EMAIL = 2, ERASED_EXTERNAL_ID = 3, ERASED_NAME = 4 };
/* NOT_FOUND */
enum status store_get_erased(struct store_txn *txn, enum erased_kind kind,
                             const uint8_t hash[ERASED_HASH_SIZE],
                             struct slice *out) MUST_CHECK;
enum status store_put_erased(struct store_txn *txn, enum erased_kind kind,
                             const uint8_t hash[ERASED_HASH_SIZE],
                             struct slice value) MUST_CHECK;
/* OK where there is none, too. */
enum status store_delete_erased(struct store_txn *txn, enum erased_kind kind,
                                const uint8_t hash[ERASED_HASH_SIZE]) MUST_CHECK;
typedef enum status store_erased_visit(void *context, struct slice value);
enum status store_scan_erased(struct store_txn *txn, enum erased_kind kind,
                              store_erased_visit *visit, void *context) MUST_CHECK;
/* A node's files hold nothing of what was removed from an origin's feed up to (epoch, seq). */
struct store_purged {
    char node[CODE_SIZE];
    char origin[CODE_SIZE];
    uint64_t epoch;
    uint64_t seq;
};
/* NOT_FOUND */
enum status store_get_purged(struct store_txn *txn, const char *node, const char *origin,
                             struct store_purged *out) MUST_CHECK;
enum status store_put_purged(struct store_txn *txn,
                             const struct store_purged *purged) MUST_CHECK;
/* The first after `after` (NULL: of all), ascending by node, origin.  NOT_FOUND. */
enum status store_next_purged(struct store_txn *txn, const struct store_purged *after,
                              struct store_purged *out) MUST_CHECK;
/* Invitations at HQ: secret's hash -> MessagePack of the caller. */
enum status store_get_invite(struct store_txn *txn, const uint8_t hash[HASH_SIZE],
                             struct slice *out) MUST_CHECK;
enum status store_put_invite(struct store_txn *txn, const uint8_t hash[HASH_SIZE],
                             struct slice value) MUST_CHECK;
enum status store_delete_invite(struct store_txn *txn,
                                const uint8_t hash[HASH_SIZE]) MUST_CHECK;
/* after NULL: the first */
enum status store_next_invite(struct store_txn *txn, const uint8_t after[HASH_SIZE],
                              uint8_t out_hash[HASH_SIZE], struct slice *out) MUST_CHECK;

/* --- builds: transfers under way, and numbers to be deleted ------------------------------- */
struct store_staging {
    char origin[CODE_SIZE];
    unsigned tiers;
    uint32_t generation;    /* rows so far are under it */
    uint8_t peer[KEY_SIZE]; /* the one that serves */
    uint64_t epoch;
    uint64_t since;
    uint64_t base;
    uint64_t reached; /* highest seq put */
    uint64_t rows;
    uint64_t copied_to;      /* own rows taken over up to this seq (long deltas) */
    struct signed_head head; /* the final one, size 0 before the last chunk */
};
/* One at a time for each (origin, tiers). */
enum status store_get_staging(struct store_txn *txn, const char *origin, unsigned tiers,
                              struct store_staging *out) MUST_CHECK;
enum status store_put_staging(struct store_txn *txn,
                              const struct store_staging *staging) MUST_CHECK;
enum status store_delete_staging(struct store_txn *txn, const char *origin,
                                 unsigned tiers) MUST_CHECK;
enum status store_next_staging(struct store_txn *txn, const char *after_origin,
                               unsigned after_tiers, struct store_staging *out) MUST_CHECK;
/* --- states of closed epochs, and what was offered of them (core/epoch.h) ----------------- */
/* The rows of a number at a head that the origin's next epoch does not lead on from. */
struct store_retained {
    char origin[CODE_SIZE];
    uint64_t epoch;
    uint8_t hash[HASH_SIZE]; /* of the head */
    uint32_t generation;
    unsigned tiers;
    unsigned flags; /* the caller's, none of TIERS_BOTH; stored in one byte with tiers */
    struct signed_head head;
};
enum status store_get_retained(struct store_txn *txn, const char *origin, uint64_t epoch,
                               const uint8_t hash[HASH_SIZE],
                               struct store_retained *out) MUST_CHECK;
enum status store_put_retained(struct store_txn *txn,
                               const struct store_retained *retained) MUST_CHECK;
/* Takes the entry away; its number is the caller's to discard. */
enum status store_delete_retained(struct store_txn *txn,
                                  const struct store_retained *retained) MUST_CHECK;
/* The first after `after` (NULL: of all), ascending by origin, epoch, hash.  NOT_FOUND. */
enum status store_next_retained(struct store_txn *txn, const struct store_retained *after,
                                struct store_retained *out) MUST_CHECK;
/* What the origin remembers of an id that was offered; the caller's business. */
struct store_offered {
    uint64_t epoch;
    uint64_t seq;
    uint64_t put_seq;
    bool with_hq;
};
/* Zeros if the id is not known. */
enum status store_get_offered(struct store_txn *txn, const uint8_t id[ID_SIZE],
                              struct store_offered *out) MUST_CHECK;
enum status store_put_offered(struct store_txn *txn, const uint8_t id[ID_SIZE],
                              const struct store_offered *offered) MUST_CHECK;
/* Forgets up to max of them; *out_more: there are others. */
enum status store_forget_offered(struct store_txn *txn, size_t max, bool *out_more) MUST_CHECK;

/* Marks the given tiers of a number for deletion: their rows, their sums and, with the last
 * tier or tier federation, the number's census.  store_sweep deletes them bit by bit. */
enum status store_discard(struct store_txn *txn, const char *origin, uint32_t generation,
                          unsigned tiers) MUST_CHECK;
typedef enum status store_sweep_visit(void *context, const char *origin,
                                      const uint8_t id[ID_SIZE]);
/* Deletes up to max rows of what was discarded, and tells visit (may be NULL) of each that is
 * gone.  *out_more: are any left? */
enum status store_sweep(struct store_txn *txn, size_t max, store_sweep_visit *visit,
                        void *context, bool *out_more) MUST_CHECK;

#endif
