/* SPDX-License-Identifier: MPL-2.0 */
/* auto_backup.h - Remember since when automatic backups have been failing, and why.
 *
 * The backup command reports each attempt here, and node_turn() stores the record.  A daemon
 * that dies during a backup finds the stored attempt at its next start.
 * control/diagnosis/backups.h raises the alarm. */
#ifndef CHAPTERD_RECOVERY_AUTO_BACKUP_H
#define CHAPTERD_RECOVERY_AUTO_BACKUP_H

#include <stdint.h>

#include "daemon/io/backup_fault.h"

struct node;

struct auto_backup {
    uint64_t since_s;          /* the first failure since the last success; 0: none */
    uint64_t last_s;           /* the latest failure */
    struct backup_fault fault; /* of the latest failure */
    uint64_t begun_s;          /* of the attempt that is running; 0: none */
    bool unstored;             /* the store is not known to have the above */
};

/* Report that an automatic backup is being written. */
void auto_backup_note_begun(struct node *node);
void auto_backup_note_failure(struct node *node, const struct backup_fault *fault);
/* Report a complete backup in the directory of the automatic ones. */
void auto_backup_note_success(struct node *node, bool by_hand);

bool auto_backup_has_failed(const struct node *node);
/* Check whether the attempts have kept failing for two days. */
bool auto_backup_keeps_failing(struct node *node);

enum status auto_backup_load(struct node *node) MUST_CHECK;
void auto_backup_turn(struct node *node);

#endif
