/* SPDX-License-Identifier: MPL-2.0 */
/* backup_fault.h - Find out why a backup failed, and put that into words.
 *
 * The thread that wrote the backup looks at the directory.  The error of the command and the
 * alarm about automatic backups then use the same words. */
#ifndef CHAPTERD_BACKUP_FAULT_H
#define CHAPTERD_BACKUP_FAULT_H

#include <stdbool.h>

#include "chapterd/status.h"

#define BACKUP_FAULT_DIRECTORY_SIZE 200
#define BACKUP_FAULT_TEXT_SIZE (BACKUP_FAULT_DIRECTORY_SIZE + 160)

/* The numbers are stored.  client/web/page/alarm_texts.js has a text for each cause. */
enum backup_cause {
    BACKUP_OTHER,
    BACKUP_MISSING,
    BACKUP_UNMOUNTED,
    BACKUP_FULL,
    BACKUP_READ_ONLY,
    BACKUP_PERMISSION,
    BACKUP_SANDBOX,
    BACKUP_DISK_ERROR,
    BACKUP_LONG_PATH,
    BACKUP_DAMAGED,
    BACKUP_MEMORY,
    BACKUP_BUSY,
    BACKUP_INTERRUPTED,
    BACKUP_CAUSE_COUNT
};

struct backup_fault {
    enum backup_cause cause;
    enum status status;
    char directory[BACKUP_FAULT_DIRECTORY_SIZE]; /* "": unknown, or unfit for a message */
};

/* Explain a failure by its status alone. */
struct backup_fault backup_fault_of(enum status status);
/* Explain a failure to write a file in `directory`.  `lost_files` means that the earlier
 * backups are gone from there.  This can wait for a network share. */
struct backup_fault backup_fault_find(enum status status, const char *directory,
                                      bool lost_files);

/* Return the stable word for programs, such as "full". */
const char *backup_fault_word(const struct backup_fault *fault);
const char *backup_fault_text(const struct backup_fault *fault,
                              char out[BACKUP_FAULT_TEXT_SIZE]);
const char *backup_fault_remedy(const struct backup_fault *fault);

#endif
