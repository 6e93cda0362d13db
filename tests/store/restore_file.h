/* SPDX-License-Identifier: MPL-2.0 */
/* restore_file.h - Check or restore a plain backup by its path, as `chapterd restore` does. */
#ifndef CHAPTERD_RESTORE_FILE_H
#define CHAPTERD_RESTORE_FILE_H

#include "daemon/io/backup.h"

static inline enum status check_file(const char *path, struct backup_header *out_header)
{
    CLEANUP(backup_close) struct backup backup = { .fd = -1 };
    const enum status status = backup_open(&backup, path, NULL);

    *out_header = backup.header;
    return status;
}

static inline enum status restore_file(const char *path, const char *dir)
{
    CLEANUP(backup_close) struct backup backup = { .fd = -1 };
    const enum status status = backup_open(&backup, path, NULL);

    return status == OK ? backup_restore(&backup, dir) : status;
}

#endif
