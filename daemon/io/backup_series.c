/* SPDX-License-Identifier: MPL-2.0 */
/* backup_series.c - Keep the newest backups, and one of each recent day, in a directory. */
#include "daemon/io/backup_series.h"

#include "daemon/io/file.h"
#include "daemon/io/place.h"
#include "proto/base/date.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define TIME_FORMAT "%Y-%m-%dT%H%M%S.backup"
#define DAY_FORMAT "%Y-%m-%d.backup"
#define FORMAT_OF(naming) ((naming) == BY_TIME ? TIME_FORMAT : DAY_FORMAT)
#define STAMP_SIZE 32
#define AHEAD_MAX_S 60 /* several backups in one second take the names of the next seconds */

enum naming { BY_TIME, BY_DAY };

void backup_series_name(struct backup_series *series, const char *code,
                        const uint8_t federation[HASH_SIZE])
{
    (void)snprintf(series->prefix, sizeof series->prefix, "auto-%s-%02x%02x%02x%02x-", code,
                   federation[0], federation[1], federation[2], federation[3]);
}

static bool path_of(const struct backup_series *series, enum naming naming, uint64_t time_s,
                    char out[BACKUP_PATH_SIZE])
{
    const time_t time = (time_t)time_s;
    char stamp[STAMP_SIZE];
    struct tm utc;

    return gmtime_r(&time, &utc) != NULL &&
           strftime(stamp, sizeof stamp, FORMAT_OF(naming), &utc) != 0 &&
           snprintf(out, BACKUP_PATH_SIZE, "%s/%s%s", series->directory, series->prefix,
                    stamp) < BACKUP_PATH_SIZE;
}

bool backup_series_path(const struct backup_series *series, char out[BACKUP_PATH_SIZE])
{
    return path_of(series, BY_TIME, series->time_s, out);
}

/* Return false unless the daemon would write exactly this name. */
static bool time_of(const struct backup_series *series, enum naming naming, const char *name,
                    uint64_t *out_time_s)
{
    const size_t start = strlen(series->prefix);
    char stamp[STAMP_SIZE];
    struct tm utc = { 0 };

    if (strncmp(name, series->prefix, start) != 0 ||
        strptime(name + start, FORMAT_OF(naming), &utc) == NULL)
        return false;
    *out_time_s = (uint64_t)timegm(&utc);
    return strftime(stamp, sizeof stamp, FORMAT_OF(naming), &utc) != 0 &&
           strcmp(stamp, name + start) == 0;
}

bool backup_series_has(const struct backup_series *series, const char *path,
                       uint64_t *out_time_s)
{
    const size_t size = strlen(series->directory);

    return strncmp(path, series->directory, size) == 0 && path[size] == '/' &&
           (time_of(series, BY_TIME, path + size + 1, out_time_s) ||
            time_of(series, BY_DAY, path + size + 1, out_time_s));
}

/* Find the newest file before a time.  Return its time, or 0 if there is none. */
static uint64_t find_named(const struct backup_series *series, enum naming naming,
                           DIR *directory, uint64_t end_s)
{
    const struct dirent *entry;
    uint64_t time_s, found_s = 0;

    rewinddir(directory);
    while ((entry = readdir(directory)) != NULL)
        if (time_of(series, naming, entry->d_name, &time_s) && time_s < end_s &&
            time_s > found_s)
            found_s = time_s;
    return found_s;
}

static uint64_t find_before(const struct backup_series *series, DIR *directory, uint64_t end_s)
{
    return find_named(series, BY_TIME, directory, end_s);
}

/* --- files that are named by their day ---------------------------------------------------- */

static bool is_same_file(const char *path, const char *other)
{
    struct stat one, two;

    return lstat(path, &one) == 0 && lstat(other, &two) == 0 && one.st_ino == two.st_ino;
}

/* Remove a name without a time if it is only a second name of that day's newest file.  Give any
 * other such file the time of midnight, so that it is rotated like the rest. */
static void adopt_day_file(const struct backup_series *series, DIR *directory, uint64_t day_s)
{
    char day[BACKUP_PATH_SIZE], timed[BACKUP_PATH_SIZE];
    const uint64_t newest_s = find_before(series, directory, day_s + DATE_SECONDS);

    if (!path_of(series, BY_DAY, day_s, day))
        return;
    if (path_of(series, BY_TIME, newest_s, timed) && is_same_file(day, timed))
        (void)unlink(day);
    else if (path_of(series, BY_TIME, day_s, timed))
        (void)!backup_give_name(day, timed);
}

static void adopt_day_files(const struct backup_series *series, DIR *directory)
{
    for (uint64_t day_s = find_named(series, BY_DAY, directory, UINT64_MAX); day_s != 0;
         day_s = find_named(series, BY_DAY, directory, day_s))
        adopt_day_file(series, directory, day_s);
}

/* --- rotation ----------------------------------------------------------------------------- */

/* Keep the newest files between two times, and the first file of each of their last days. */
static void keep_between(struct backup_series *series, DIR *directory, uint64_t start_s,
                         uint64_t end_s, size_t newest)
{
    uint64_t time_s = find_before(series, directory, end_s);

    for (size_t files = 0, days = 0; time_s > start_s && days < BACKUP_SERIES_KEPT; files++) {
        const uint64_t older_s = find_before(series, directory, time_s);
        const bool first =
            older_s <= start_s || older_s / DATE_SECONDS != time_s / DATE_SECONDS;

        if (first || files < newest)
            series->kept_s[series->kept_count++] = time_s;
        days += first;
        time_s = older_s;
    }
}

static bool is_kept(const struct backup_series *series, uint64_t time_s)
{
    for (size_t i = 0; i < series->kept_count; i++)
        if (series->kept_s[i] == time_s)
            return true;
    return series->time_s == time_s;
}

/* A file that could not be adopted may hold an erased person, whatever else of its day is kept.
 * It may also be the only backup, so it stays until there is a new one. */
static bool must_go(const struct backup_series *series, const char *name, bool has_new)
{
    uint64_t time_s;

    if (time_of(series, BY_TIME, name, &time_s))
        return !is_kept(series, time_s);
    return has_new && time_of(series, BY_DAY, name, &time_s);
}

/* Files from the future count separately, because their date or today's is wrong.  Return
 * false if a file that should go may still be there. */
static bool rotate(struct backup_series *series, DIR *directory, size_t newest,
                   uint64_t outdated_s)
{
    const struct dirent *entry;
    const uint64_t time_s = series->time_s;
    const bool has_new = find_before(series, directory, time_s + 1) == time_s;
    bool complete = true;

    series->kept_count = 0;
    keep_between(series, directory, outdated_s, time_s + 1, newest);
    keep_between(series, directory, outdated_s > time_s ? outdated_s : time_s, UINT64_MAX,
                 newest);
    rewinddir(directory);
    while ((entry = readdir(directory)) != NULL)
        if (must_go(series, entry->d_name, has_new) &&
            unlinkat(dirfd(directory), entry->d_name, 0) != 0)
            complete = false;
    return complete;
}

enum status backup_series_write(struct backup_series *series, struct store *store,
                                const struct identity *identity,
                                const struct backup_header *header, uint64_t *out_size)
{
    char path[BACKUP_PATH_SIZE];
    char fresh[PATH_MAX]; /* has no date, so that crashes leave one such file at most */
    enum status status = NO_SPACE;
    DIR *directory;

    if ((series->creates_directory && mkdir(series->directory, 0700) != 0 && errno != EEXIST) ||
        (directory = opendir(series->directory)) == NULL)
        return status_of_errno(errno);
    adopt_day_files(series, directory);
    const uint64_t last_s = find_before(series, directory, series->time_s + AHEAD_MAX_S);

    series->was_empty = last_s == 0;
    if (last_s >= series->time_s)
        series->time_s = last_s + 1;
    (void)snprintf(fresh, sizeof fresh, "%s/%snew", series->directory, series->prefix);
    (void)unlink(fresh);
    if (place_free_bytes(series->directory) < series->room_bytes)
        (void)rotate(series, directory, 1, 0);
    if (!backup_series_path(series, path))
        status = TOO_LARGE;
    else if (place_free_bytes(series->directory) >= series->room_bytes &&
             (status = backup_write(store, identity, header, fresh, out_size)) == OK &&
             (status = backup_give_name(fresh, path)) == OK &&
             (status = file_sync_parent(path)) == OK && series->newest != 0)
        series->rotated = rotate(series, directory, series->newest, series->outdated_s);
    (void)unlink(fresh);
    (void)closedir(directory);
    return status;
}

bool backup_series_dropped(const struct backup_series *series, const char *path)
{
    uint64_t time_s;

    return series->rotated && backup_series_has(series, path, &time_s) &&
           !is_kept(series, time_s);
}
