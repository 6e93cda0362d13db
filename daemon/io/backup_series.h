/* SPDX-License-Identifier: MPL-2.0 */
/* backup_series.h - Name, write and rotate the backups for which the caller gives no file name.
 *
 * A series has at most one file per day, named PREFIX + YYYY-MM-DD + ".backup".  Files with
 * other names are never touched.  turn/backup.c calls this module in the backup's thread. */
#ifndef CHAPTERD_BACKUP_SERIES_H
#define CHAPTERD_BACKUP_SERIES_H

#include "daemon/io/backup.h"

#define BACKUP_PATH_SIZE 1100 /* the longest text argument, plus a NUL */
#define BACKUP_SERIES_KEPT 3  /* files, including the new one */

struct backup_series {
    char directory[BACKUP_PATH_SIZE];
    char prefix[CODE_SIZE + 16];
    bool creates_directory;
    int32_t today;
    int32_t outdated; /* files up to this date may hold an erased person; 0: none */

    /* Set by backup_series_write(). */
    int32_t kept[BACKUP_SERIES_KEPT - 1]; /* the dates of the older files, newest first, or 0 */
    bool rotated;                         /* all other older files are gone */
};

/* Set the prefix, which tells this node's files from those of others in the same directory. */
void backup_series_name(struct backup_series *series, const char *code,
                        const uint8_t federation[HASH_SIZE]);
/* Build the path of a day's file.  Return false if it is too long. */
bool backup_series_path(const struct backup_series *series, int32_t date,
                        char out[BACKUP_PATH_SIZE]) MUST_CHECK;
/* Write today's file, replacing an earlier one of today, and then delete the older files that
 * are outdated or too many.  If the write fails, all earlier files stay. */
enum status backup_series_write(struct backup_series *series, struct store *store,
                                const struct identity *identity,
                                const struct backup_header *header,
                                uint64_t *out_size) MUST_CHECK;
/* Check whether the last successful write has replaced or deleted the file at `path`. */
bool backup_series_dropped(const struct backup_series *series, const char *path);

#endif
