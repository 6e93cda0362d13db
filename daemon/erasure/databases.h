/* SPDX-License-Identifier: MPL-2.0 */
/* databases.h - Track the external databases that hold copies of this node's data.
 *
 * Programs such as chapterd-pg copy member records into their own databases.  The node confirms
 * an erasure only after all of those have deleted the person too (R13.21).  The control
 * commands record each database's progress here, for confirmations.c and progress.c. */
#ifndef CHAPTERD_ERASURE_DATABASES_H
#define CHAPTERD_ERASURE_DATABASES_H

#include "proto/wire.h"

struct store_txn;

#define DATABASES_MAX 16

/* The slices stay valid until the transaction writes or ends. */
struct database {
    char name[DATABASE_NAME_SIZE];
    struct slice address;  /* human-readable text */
    struct slice horizons; /* {origin: seq}: all removals up to seq have been purged */
};

/* Read the database whose name follows `database->name`.  Start with an empty name.  Returns
 * NOT_FOUND after the last one. */
enum status databases_next(struct store_txn *txn, struct database *database) MUST_CHECK;
enum status databases_put(struct store_txn *txn, const struct database *database) MUST_CHECK;
enum status databases_delete(struct store_txn *txn, const char *name) MUST_CHECK;
/* Return the sequence number that the database has confirmed for `origin`, or 0 if none. */
uint64_t databases_horizon(const struct database *database, const char *origin);
/* Find the database that is furthest behind `seq` in the feed of `origin`.  If none is behind,
 * the result has an empty name and the given `seq`. */
enum status databases_slowest(struct store_txn *txn, const char *origin, uint64_t seq,
                              struct wire_awaited *out) MUST_CHECK;
/* Return true if this database is delaying a confirmation that the node `code` could give. */
bool databases_is_awaited(struct store_txn *txn, const char *code,
                          const struct database *database);

#endif
