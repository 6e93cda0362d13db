/* SPDX-License-Identifier: MPL-2.0 */
/* persons.h - Match memberships to people, so that headquarters (HQ) can count distinct people.
 *
 * Active individual members with the same e-mail address count as one person, even across
 * chapters. Members of interest groups and revoked chapters are left out. So are linked
 * members, for whom HQ's own record counts. At HQ, the code that stores or deletes a member
 * calls persons_state(). Large updates are deferred, and node_turn() works through them in
 * batches with persons_slice(). */
#ifndef CHAPTERD_RECORDS_PERSONS_H
#define CHAPTERD_RECORDS_PERSONS_H

#include "daemon/io/min_queue.h"
#include "daemon/io/store.h"
#include "daemon/records/households.h"

struct node;

/* Deferred rows of one feed that are read, sorted by id, and then written. */
struct persons_run {
    enum { RUN_NONE, RUN_READING, RUN_WRITING } phase;
    uint32_t feed;
    uint64_t reached; /* the sequence number up to which the rows are read */
    uint64_t size;    /* the number of rows to read */
    bool at_end;      /* the feed had no more rows */
    bool outdated;    /* the feed has changed since the run began */
    struct min_queue statements;
};

struct persons {
    bool due;                   /* there is deferred work, so the count is unknown */
    bool left_out[ORIGINS_MAX]; /* by feed, as stored; persons_slice() follows the roster */
    struct persons_run run;
    struct store_rebuild *rebuild; /* NULL unless all persons are being counted again */
    enum { REBUILD_CLEARING, REBUILD_MATCHING, REBUILD_FILLING } phase;
    int64_t large_turn_ms; /* when a turn last stored very many rows */
    int64_t wait_ms;       /* deferred work waits this long after that */
    struct households households;
};

/* Check whether this node must call persons_state() for the change. `old` has the values of the
 * member's previous row, or is NULL unless that one row held both tiers. */
bool persons_affected(const struct node *node, uint32_t index, const struct slice *old,
                      const struct change *change);
/* HQ: Record which person a membership belongs to, or defer that if the turn writes many rows.
 * `change` has the id and the newest values of its tiers. The other tiers are read from the
 * store. */
enum status persons_state(struct node *node, uint32_t index,
                          const struct change *change) MUST_CHECK;
/* Schedule the feed's rows to be matched again, starting at sequence number reached_plus_one. 0
 * means that nothing is left to do. */
enum status persons_mark(struct node *node, uint32_t index,
                         uint64_t reached_plus_one) MUST_CHECK;
/* Hash an e-mail address after normalizing it (NFC, trimmed, lower case). Return false if there
 * is no usable address. */
bool persons_email_hash(struct slice email, uint8_t out_hash[PERSON_HASH_SIZE]);
/* Hash an address together with a name (R29.6).  Return false if either is missing. */
bool persons_name_hash(struct slice email, struct slice name, uint8_t out_key[ID_SIZE]);
/* HQ: Count the distinct people.  No work may be due. */
enum status persons_count(struct node *node, uint64_t *out_count) MUST_CHECK;
enum status persons_load(struct node *node, struct store_txn *txn) MUST_CHECK;
/* HQ: Set `due` if the roster has changed which feeds are left out. */
void persons_check_roster(struct node *node);
bool persons_slice(struct node *node); /* returns true if work is ready */
int64_t persons_next_ms(const struct node *node);
void persons_done(struct persons *persons);

#endif
