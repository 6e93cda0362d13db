/* SPDX-License-Identifier: MPL-2.0 */
/* live_copy.c - Keep DIR/running, and recount the feeds of a copy.
 *
 * The file is one line of text with its own inode number and birth time. */
#include "daemon/program/live_copy.h"

#include "daemon/io/directory.h"
#include "daemon/io/file.h"
#include "daemon/io/store.h"
#include "daemon/records/recount.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MARK_NAME "running"
#define MARK_SIZE 80

static bool format_mark(int fd, char out[MARK_SIZE])
{
    struct statx found;

    if (statx(fd, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &found) != 0)
        return false;
    if (!(found.stx_mask & STATX_BTIME))
        memset(&found.stx_btime, 0, sizeof found.stx_btime);
    (void)snprintf(out, MARK_SIZE, "%llu %lld.%09u\n", (unsigned long long)found.stx_ino,
                   (long long)found.stx_btime.tv_sec, found.stx_btime.tv_nsec);
    return true;
}

void live_copy_unmark(const char *dir)
{
    char path[PATH_MAX];

    if (file_path(path, dir, MARK_NAME) == OK)
        (void)unlink(path);
}

void live_copy_mark(const char *dir)
{
    CLEANUP(file_close) int fd = -1;
    char path[PATH_MAX];
    char mark[MARK_SIZE];

    live_copy_unmark(dir);
    if (file_path(path, dir, MARK_NAME) != OK ||
        (fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)) < 0)
        return;
    if (!format_mark(fd, mark) || file_write_all(fd, slice_of_text(mark)) != OK ||
        fsync(fd) != 0)
        live_copy_unmark(dir);
}

enum live_copy live_copy_look(const char *dir)
{
    CLEANUP(file_close) int fd = -1;
    char path[PATH_MAX];
    char stored[MARK_SIZE] = "";
    char mark[MARK_SIZE];

    /* A power loss can leave the file empty or filled with zeros. */
    if (file_path(path, dir, MARK_NAME) == OK &&
        (fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW)) >= 0 &&
        read(fd, stored, sizeof stored - 1) > 0 && stored[0] != '\0' && format_mark(fd, mark))
        return strcmp(stored, mark) == 0 ? LIVE_COPY_NO : LIVE_COPY_YES;
    return file_path(path, dir, "db/" STORE_REDO_NAME) == OK && access(path, F_OK) == 0
               ? LIVE_COPY_MAYBE
               : LIVE_COPY_NO;
}

static enum status mark_as_copy(const char *dir)
{
    char path[PATH_MAX];
    const enum status status = file_path(path, dir, MARK_NAME);

    return status == OK ? file_write_safely(path, 0600, slice_of_text("copy\n")) : status;
}

/* Recount the feed after `origin`, and advance `origin`.  Returns NOT_FOUND after the last. */
static enum status recount_next(struct store *store, char origin[CODE_SIZE])
{
    CLEANUP(recount_close) struct recount *recount = NULL;
    struct recount_verdict verdict = { 0 };
    bool done = false;
    enum status status = recount_open(store, origin, true, TIERS_BOTH, RECOUNT_ALL, &recount);

    if (status != OK)
        return status;
    if (strcmp(recount_origin(recount), origin) <= 0)
        return STORE_DAMAGED;
    memcpy(origin, recount_origin(recount), CODE_SIZE);
    while (status == OK && !done)
        status = recount_slice(recount, ROWS_PER_SLICE, &done);
    if (status == OK)
        status = recount_judge(recount, &verdict);
    return status == NOT_FOUND || verdict.wrong != 0 ? STORE_DAMAGED : status;
}

static enum status recount_all(struct store *store)
{
    char origin[CODE_SIZE] = "";
    enum status status = OK;

    while (status == OK)
        status = recount_next(store, origin);
    return status == NOT_FOUND ? OK : status;
}

enum status live_copy_preview(const char *dir)
{
    CLEANUP(store_close) struct store *store = NULL;
    enum status status = OK;

    if (live_copy_look(dir) != LIVE_COPY_YES ||
        (status = store_open(dir, STORE_SIZE_DEFAULT, &store)) != OK ||
        (status = store_check_order(store)) != OK)
        return status;
    return recount_all(store);
}

enum status live_copy_check(const char *dir, uint64_t store_size, bool *out_is_copy)
{
    CLEANUP(directory_unlock) int lock = -1;
    CLEANUP(store_close) struct store *store = NULL;
    const enum live_copy look = live_copy_look(dir);
    bool copied = look == LIVE_COPY_YES;
    long pid = 0;
    enum status status;

    if (look == LIVE_COPY_NO)
        return OK;
    if ((status = directory_lock(dir, &lock, &pid)) != OK ||
        (status = store_open(dir, store_size, &store)) != OK ||
        (!copied && (status = store_marker_check(store, dir, &copied)) != OK) || !copied)
        return status;
    *out_is_copy = true;
    /* Check the state after the redo log, which may be from another moment than the data file.
     * Ending the log removes it, so leave a mark that makes the next start check again. */
    if (look == LIVE_COPY_MAYBE && (status = mark_as_copy(dir)) != OK)
        return status;
    if ((status = store_check_order(store)) != OK || (status = store_end_log(store)) != OK)
        return status;
    return recount_all(store);
}
