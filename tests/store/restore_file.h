/* SPDX-License-Identifier: MPL-2.0 */
/* restore_file.h - Restore a backup by its path, in the two steps of `chapterd restore`. */
#ifndef CHAPTERD_RESTORE_FILE_H
#define CHAPTERD_RESTORE_FILE_H

#include "daemon/io/backup.h"
#include "daemon/io/file.h"

static inline enum status restore_file(const char *path, const char *dir)
{
    CLEANUP(file_close) int fd = -1;
    const enum status status = backup_open(path, &fd);

    return status == OK ? backup_restore(fd, dir) : status;
}

#endif
