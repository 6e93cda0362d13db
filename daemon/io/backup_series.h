/* SPDX-License-Identifier: MPL-2.0 */
/* backup_series.h - Name, write and rotate the backups for which the caller gives no file name.
 *
 * A file is named PREFIX + YYYY-MM-DDTHHMMSS + ".backup".  Releases up to 1.9.0 have also left
 * names without the time, which the next backup replaces.  Files with other names are never
 * touched.  turn/backup.c calls this in the backup's thread. */
#ifndef CHAPTERD_BACKUP_SERIES_H
#define CHAPTERD_BACKUP_SERIES_H

#include "daemon/io/backup.h"

#define BACKUP_PATH_SIZE 1100 /* the longest text argument, plus a NUL */
#define BACKUP_SERIES_KEPT 3  /* days whose first file stays, and a chapter's newest files */
#define BACKUP_SERIES_KEPT_AT_HQ 24 /* HQ's newest files */

struct backup_series {
    char directory[BACKUP_PATH_SIZE];
    char prefix[CODE_SIZE + 16];
    bool creates_directory;
    uint64_t time_s;     /* in the new file's name; backup_series_write() may advance it */
    uint64_t outdated_s; /* files up to this time may hold an erased person; 0: none */
    size_t newest;       /* how many of the newest files stay; 0: delete nothing */
    uint64_t room_bytes; /* the free space without which no file is written */

    /* Set by backup_series_write(). */
    uint64_t kept_s[2 * (BACKUP_SERIES_KEPT + BACKUP_SERIES_KEPT_AT_HQ)];
    size_t kept_count;
    bool was_empty; /* the directory could be read, and had no file of the series */
    bool rotated;   /* all other files are gone */
};

/* Set the prefix, which tells this node's files from those of others in the same directory. */
void backup_series_name(struct backup_series *series, const char *code,
                        const uint8_t federation[HASH_SIZE]);
/* Build the path of the new file.  Return false if it is too long. */
bool backup_series_path(const struct backup_series *series,
                        char out[BACKUP_PATH_SIZE]) MUST_CHECK;
/* Get the time in a file's name.  Return false if the file does not belong to the series. */
bool backup_series_has(const struct backup_series *series, const char *path,
                       uint64_t *out_time_s);
/* Write a new file, and delete those that are outdated, too many, or take up needed room. */
enum status backup_series_write(struct backup_series *series, struct store *store,
                                const struct identity *identity,
                                const struct backup_header *header,
                                uint64_t *out_size) MUST_CHECK;
/* Check whether the last successful write has deleted the file at `path`. */
bool backup_series_dropped(const struct backup_series *series, const char *path);

#endif
