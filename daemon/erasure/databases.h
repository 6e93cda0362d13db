/* SPDX-License-Identifier: MPL-2.0 */
/* databases.h - the databases in which programs keep this node's feeds.  They hold persons,
 * too, so the node confirms an erasure only when they have: R13.21. */
#ifndef CHAPTERD_ERASURE_DATABASES_H
#define CHAPTERD_ERASURE_DATABASES_H

#include "proto/wire.h"

struct store_txn;

#define DATABASES_MAX 16

/* The slices are valid until the transaction ends or writes. */
struct database {
    char name[DATABASE_NAME_SIZE];
    struct slice address;  /* text, for people */
    struct slice horizons; /* {origin: seq}: it holds nothing that was removed up to there */
};

/* The one whose name follows database->name, which is "" at first.  NOT_FOUND. */
enum status databases_next(struct store_txn *txn, struct database *database) MUST_CHECK;
enum status databases_put(struct store_txn *txn, const struct database *database) MUST_CHECK;
enum status databases_delete(struct store_txn *txn, const char *name) MUST_CHECK;
/* 0 where it has confirmed nothing. */
uint64_t databases_horizon(const struct database *database, const char *origin);
/* Of those whose horizon of that origin is below seq, the one furthest behind.  If there is
 * none, the name is "" and the seq is the one given. */
enum status databases_slowest(struct store_txn *txn, const char *origin, uint64_t seq,
                              struct wire_awaited *out) MUST_CHECK;
/* Does it hold back what the node of that code could confirm? */
bool databases_is_awaited(struct store_txn *txn, const char *code,
                          const struct database *database);

#endif
