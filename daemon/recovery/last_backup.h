/* SPDX-License-Identifier: MPL-2.0 */
/* last_backup.h - Remember the newest complete backup that this node has written to a file.
 *
 * The backup command reports a finished backup here, and node_turn() stores it. A backup cannot
 * contain its own record, so `chapterd restore` leaves the backup's time in the store, and the
 * next start completes the record. control/diagnosis/backups.h reports it. */
#ifndef CHAPTERD_RECOVERY_LAST_BACKUP_H
#define CHAPTERD_RECOVERY_LAST_BACKUP_H

#include "daemon/turn/backup.h"

struct last_backup {
    bool exists;
    struct backup_facts facts;
    bool unstored;      /* the store is not known to have the record */
    bool was_asked_for; /* someone has made a backup by hand since the daemon started */
};

/* Describe a backup of the state that `txn` sees. */
enum status last_backup_describe(const struct node *node, struct store_txn *txn,
                                 uint64_t time_s, struct backup_facts *out) MUST_CHECK;
/* Report a complete backup. It counts at once, even if the disk is too full to store that. */
void last_backup_note(struct node *node, const struct backup_facts *facts);
/* Check whether the operator has said that a job copies every backup away. */
bool last_backup_is_copied(const struct node *node);
/* Record in a directory that was just restored when its backup was made. */
enum status last_backup_note_restore(const char *dir, uint64_t time_s) MUST_CHECK;
enum status last_backup_put(struct store_txn *txn, const struct backup_facts *facts) MUST_CHECK;
/* Call this after the roster is loaded. */
enum status last_backup_load(struct node *node) MUST_CHECK;
void last_backup_turn(struct node *node);

#endif
