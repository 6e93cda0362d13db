/* SPDX-License-Identifier: MPL-2.0 */
/* import_lock.h - Keep an import's plan from being applied to members who have changed since.
 *
 * An importer takes the lock before it reads the members, so imports run one after another.
 * Other writers never wait.  The gate notes whom they change, and refuses the planned rows
 * about those people.  The importer then plans these rows again. */
#ifndef CHAPTERD_GATE_IMPORT_LOCK_H
#define CHAPTERD_GATE_IMPORT_LOCK_H

#include "daemon/io/transport.h"
#include "daemon/own/id_table.h"
#include "daemon/own/write.h"

#define IMPORT_LOCK_IDLE_MS 300000 /* after this, a silent importer loses the lock to another */

struct import_lock {
    uint64_t plan;       /* a random number that names the plan; 0: the lock is free */
    transport_link link; /* closing this connection frees the lock */
    uint64_t epoch;
    int64_t used_ms;
    struct id_table changed; /* the ids and the hashed details that others have written */
};

void import_lock_done(struct import_lock *lock);
/* Begin a new plan and return its number.  Return 0 if another connection has the lock. */
uint64_t import_lock_take(struct node *node, transport_link link);
/* Check whether the plan still has the lock, and note that it is in use. */
bool import_lock_use(struct node *node, uint64_t plan);
/* Check whether another writer has changed the person whom a planned change concerns. */
bool import_lock_is_stale(const struct node *node, const struct write_op *op);
/* Note a change that has been stored. */
void import_lock_note(struct node *node, const struct write_op *op, const uint8_t id[ID_SIZE]);

#endif
