/* SPDX-License-Identifier: MPL-2.0 */
/* backup_series.c - Keep the newest few daily backups in a directory. */
#include "daemon/io/backup_series.h"

#include "daemon/io/file.h"
#include "proto/base/date.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define SUFFIX ".backup"
#define OLDER_MAX (BACKUP_SERIES_KEPT - 1)

void backup_series_name(struct backup_series *series, const char *code,
                        const uint8_t federation[HASH_SIZE])
{
    (void)snprintf(series->prefix, sizeof series->prefix, "auto-%s-%02x%02x%02x%02x-", code,
                   federation[0], federation[1], federation[2], federation[3]);
}

bool backup_series_path(const struct backup_series *series, int32_t date,
                        char out[BACKUP_PATH_SIZE])
{
    char text[DATE_TEXT_SIZE];

    return snprintf(out, BACKUP_PATH_SIZE, "%s/%s%s" SUFFIX, series->directory, series->prefix,
                    date_format(date, text)) < BACKUP_PATH_SIZE;
}

/* Return false if the file name does not belong to the series. */
static bool date_of(const struct backup_series *series, const char *name, int32_t *out_date)
{
    const size_t start = strlen(series->prefix);
    const size_t size = DATE_TEXT_SIZE - 1;

    return strncmp(name, series->prefix, start) == 0 && strlen(name) > start + size &&
           strcmp(name + start + size, SUFFIX) == 0 &&
           date_parse(slice_of(name + start, size), out_date);
}

static bool is_kept(const struct backup_series *series, int32_t date)
{
    for (size_t i = 0; i < OLDER_MAX; i++)
        if (series->kept[i] == date)
            return true;
    return false;
}

static void keep_if_newer(struct backup_series *series, int32_t date)
{
    for (size_t i = 0; i < OLDER_MAX; i++)
        if (date > series->kept[i]) {
            const int32_t displaced = series->kept[i];

            series->kept[i] = date;
            date = displaced;
        }
}

/* Return false if a file that should go may still be there. */
static bool rotate(struct backup_series *series)
{
    DIR *directory = opendir(series->directory);
    const struct dirent *entry;
    bool complete = true;
    int32_t date;

    if (directory == NULL)
        return false;
    while ((entry = readdir(directory)) != NULL)
        if (date_of(series, entry->d_name, &date) && date != series->today &&
            date > series->outdated)
            keep_if_newer(series, date);
    rewinddir(directory);
    while ((entry = readdir(directory)) != NULL)
        if (date_of(series, entry->d_name, &date) && date != series->today &&
            !is_kept(series, date) && unlinkat(dirfd(directory), entry->d_name, 0) != 0)
            complete = false;
    (void)closedir(directory);
    return complete;
}

enum status backup_series_write(struct backup_series *series, struct store *store,
                                const struct identity *identity,
                                const struct backup_header *header, uint64_t *out_size)
{
    char path[BACKUP_PATH_SIZE];
    char fresh[PATH_MAX]; /* has no date, so that crashes leave one such file at most */
    enum status status;

    if (!backup_series_path(series, series->today, path))
        return TOO_LARGE;
    if (series->creates_directory && mkdir(series->directory, 0700) != 0 && errno != EEXIST)
        return status_of_errno(errno);
    (void)snprintf(fresh, sizeof fresh, "%s/%snew", series->directory, series->prefix);
    (void)unlink(fresh);
    if ((status = backup_write(store, identity, header, fresh, out_size)) != OK)
        return status;
    if (rename(fresh, path) != 0) {
        status = status_of_errno(errno);
        (void)unlink(fresh);
        return status;
    }
    if ((status = file_sync_parent(path)) == OK)
        series->rotated = rotate(series);
    return status;
}

bool backup_series_dropped(const struct backup_series *series, const char *path)
{
    const size_t size = strlen(series->directory);
    int32_t date;

    return strncmp(path, series->directory, size) == 0 && path[size] == '/' &&
           date_of(series, path + size + 1, &date) &&
           (date == series->today || (series->rotated && !is_kept(series, date)));
}
