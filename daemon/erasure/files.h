/* SPDX-License-Identifier: MPL-2.0 */
/* files.h - Remember this node's backups, and keep erased people's names out of file names.
 *
 * An erasure cannot change a backup, so its report lists the backups that may hold the person.
 * The backup command reports each file here, and node_turn() stores it. */
#ifndef CHAPTERD_ERASURE_FILES_H
#define CHAPTERD_ERASURE_FILES_H

#include "daemon/io/store.h"
#include "daemon/turn/backup.h"

#define FILES_NAME_ERASED "(name erased)" /* replaces a file name that named the person */

struct made_backup {
    uint64_t time_ms; /* 0: none */
    uint64_t purged;  /* this node had purged its own feed up to here */
    char path[BACKUP_PATH_SIZE];
};

/* A finished backup that is not stored yet. */
struct new_backup {
    struct made_backup made;
    bool in_series;
    struct backup_series series;
};

/* Report a finished backup.  files_turn() stores it, and forgets those that it has replaced. */
void files_note_backup(struct node *node, const struct backup_job *job);
/* Return the time of the newest backup that may hold a person whose erasure has since been
 * completed here, or 0 if there is none. */
uint64_t files_outdated_backup(const struct node *node, struct store_txn *txn,
                               const struct backup_series *series);
void files_turn(struct node *node);
int64_t files_next_ms(const struct node *node);
/* Read the backup after `key`, oldest first, and advance `key`.  Start with "".  Returns
 * NOT_FOUND after the last one. */
enum status files_next_backup(struct store_txn *txn, char key[META_NAME_SIZE],
                              struct made_backup *out) MUST_CHECK;
/* Replace the stored names of backups and imported files that contain a word of a person's
 * name, and empty such tags in the list of bulk changes.  `name` must not point into the
 * store. */
enum status files_forget_name(struct node *node, const char *name) MUST_CHECK;

#endif
