/* SPDX-License-Identifier: MPL-2.0 */
/* backup_fault.c - Tell the causes of a failed backup apart. */
#include "daemon/io/backup_fault.h"

#include "proto/base/words.h"

#include <stdio.h>
#include <sys/statvfs.h>
#include <unistd.h>

/* If a cause has an `ending`, the directory stands between `text` and that. */
static const struct {
    const char *word, *text, *ending, *remedy;
} causes[BACKUP_CAUSE_COUNT] = {
    [BACKUP_OTHER] = { "other", NULL, NULL, "check the daemon's log and the disk (dmesg)" },
    [BACKUP_MISSING] = { "missing", "", " does not exist, or its disk is not mounted",
                         "connect and mount the disk, or create the directory" },
    [BACKUP_UNMOUNTED] = { "unmounted", "",
                           " lacks the earlier backups and is not writable, so its disk is "
                           "probably not mounted",
                           "connect and mount the disk. If it is a new one, let the daemon's "
                           "user write to the directory" },
    [BACKUP_FULL] = { "full", "there is not enough disk space in ", "",
                      "free some disk space, or choose another disk" },
    [BACKUP_READ_ONLY] = { "read-only", "", " is read-only for the daemon",
                           "mount the disk for writing, and look for disk errors (dmesg). A "
                           "service can write only to the ReadWritePaths of its unit" },
    [BACKUP_PERMISSION] = { "permission", "the daemon's user has no permission to write to ",
                            "",
                            "change the directory's owner or mode, or choose another "
                            "directory" },
    [BACKUP_SANDBOX] = { "sandbox", "the daemon's sandbox does not allow writing to ", "",
                         "choose a directory that the settings backup_dir and sandbox allow. "
                         "If its disk was mounted after the daemon started, restart the "
                         "daemon" },
    [BACKUP_DISK_ERROR] = { "disk-error", "an input/output error occurred while writing to ",
                            "", "check the disk or network share, and its connection (dmesg)" },
    [BACKUP_LONG_PATH] = { "long-path", "the path of the backup is too long", NULL,
                           "choose a shorter file name or backup_dir" },
    [BACKUP_DAMAGED] = { "damaged", "the database is damaged", NULL,
                         "keep the earlier backups, and follow the advice of chapterctl "
                         "status" },
    [BACKUP_MEMORY] = { "memory", "the daemon has run out of memory, threads or open files",
                        NULL, "free some memory, or raise the daemon's limits" },
    [BACKUP_BUSY] = { "busy", "another backup was in progress", NULL,
                      "wait until that backup has finished" },
    [BACKUP_INTERRUPTED] = { "interrupted", "the daemon stopped while it wrote the backup",
                             NULL, "look in the daemon's log and in dmesg for the reason" },
};

static enum backup_cause cause_of(enum status status)
{
    switch (status) {
    case NO_SPACE:
        return BACKUP_FULL;
    case IO:
        return BACKUP_DISK_ERROR;
    case TOO_LARGE:
        return BACKUP_LONG_PATH;
    case STORE_DAMAGED:
        return BACKUP_DAMAGED;
    case NO_MEMORY:
        return BACKUP_MEMORY;
    default:
        return BACKUP_OTHER;
    }
}

struct backup_fault backup_fault_of(enum status status)
{
    return (struct backup_fault){ .cause = cause_of(status), .status = status };
}

static enum backup_cause why_denied(const char *directory, bool lost_files)
{
    struct statvfs disk;

    if (statvfs(directory, &disk) == 0 && (disk.f_flag & ST_RDONLY) != 0)
        return lost_files ? BACKUP_UNMOUNTED : BACKUP_READ_ONLY;
    if (access(directory, W_OK | X_OK) == 0) /* Landlock does not affect access() */
        return access(directory, R_OK) == 0 ? BACKUP_SANDBOX : BACKUP_PERMISSION;
    return lost_files ? BACKUP_UNMOUNTED : BACKUP_PERMISSION;
}

struct backup_fault backup_fault_find(enum status status, const char *directory,
                                      bool lost_files)
{
    struct backup_fault fault = backup_fault_of(status);

    if (status == NOT_FOUND)
        fault.cause = BACKUP_MISSING;
    if (status == DENIED)
        fault.cause = why_denied(directory, lost_files);
    if (words_name_valid(directory, sizeof fault.directory))
        (void)snprintf(fault.directory, sizeof fault.directory, "%s", directory);
    return fault;
}

const char *backup_fault_word(const struct backup_fault *fault)
{
    return causes[fault->cause].word;
}

const char *backup_fault_text(const struct backup_fault *fault,
                              char out[BACKUP_FAULT_TEXT_SIZE])
{
    const char *text = causes[fault->cause].text, *ending = causes[fault->cause].ending;

    if (ending == NULL)
        return text != NULL ? text : status_text(fault->status);
    (void)snprintf(out, BACKUP_FAULT_TEXT_SIZE, "%s%s%s", text,
                   fault->directory[0] != '\0' ? fault->directory : "the backup directory",
                   ending);
    return out;
}

const char *backup_fault_remedy(const struct backup_fault *fault)
{
    return causes[fault->cause].remedy;
}
