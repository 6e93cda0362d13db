/* SPDX-License-Identifier: MPL-2.0 */
/* pending.c - Keep the token and the preset of an unfinished join in DIR/keys. */
#include "daemon/program/pending.h"

#include "daemon/io/file.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#define MINIMAL_NAME "keys/preset-minimal" /* exists if the join has that preset */

enum status pending_load(const char *dir, char out_text[TOKEN_SIZE_MAX])
{
    CLEANUP(file_close) int fd = -1;
    char path[PATH_MAX];
    enum status status = file_path(path, dir, PENDING_NAME);
    ssize_t size;

    if (status != OK)
        return status;
    fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (fd < 0 || (size = read(fd, out_text, TOKEN_SIZE_MAX - 1)) < 0)
        return status_of_errno(errno);
    out_text[size] = '\0';
    return OK;
}

enum status pending_store(const char *dir, const char *text)
{
    char path[PATH_MAX];
    const enum status status = file_path(path, dir, PENDING_NAME);

    return status != OK ? status : file_write_safely(path, 0600, slice_of_text(text));
}

bool pending_is_minimal(const char *dir)
{
    return file_exists(dir, MINIMAL_NAME);
}

enum status pending_store_preset(const char *dir, bool minimal)
{
    char path[PATH_MAX];
    const enum status status = file_path(path, dir, MINIMAL_NAME);

    if (status != OK)
        return status;
    if (minimal)
        return file_write_safely(path, 0600, slice_of_text("minimal\n"));
    return !pending_is_minimal(dir) || unlink(path) == 0 ? OK : status_of_errno(errno);
}

/* A leftover file is harmless, because HQ has already tied the token to this node's keys. */
void pending_remove(const char *dir)
{
    char path[PATH_MAX];

    if (file_path(path, dir, PENDING_NAME) == OK)
        (void)unlink(path);
    if (pending_is_minimal(dir) && file_path(path, dir, MINIMAL_NAME) == OK)
        (void)unlink(path);
}
