/* SPDX-License-Identifier: MPL-2.0 */
/* directory.c - Lock a node's data directory with flock(). */
#include "daemon/io/directory.h"

#include "daemon/io/file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#define LOCK_NAME "lock"

/* Return 0 if the lock's holder has not written its process id yet. */
static long read_pid(int fd)
{
    char text[32];
    const ssize_t size = pread(fd, text, sizeof text - 1, 0);

    if (size <= 0)
        return 0;
    text[size] = '\0';
    return strtol(text, NULL, 10);
}

static enum status write_pid(int fd)
{
    char text[32];
    const int length = snprintf(text, sizeof text, "%ld\n", (long)getpid());

    ASSERT(length > 0 && (size_t)length < sizeof text);
    if (ftruncate(fd, 0) != 0)
        return status_of_errno(errno);
    return file_write_all(fd, slice_of(text, (size_t)length));
}

enum status directory_lock(const char *dir, int *out_fd, long *out_pid)
{
    char path[PATH_MAX];
    enum status status = file_path(path, dir, LOCK_NAME);
    int fd;

    if (status != OK)
        return status;
    fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0)
        return status_of_errno(errno);
    if (flock(fd, LOCK_EX | LOCK_NB) != 0) {
        status = errno == EWOULDBLOCK ? LOCKED : status_of_errno(errno);
        if (status == LOCKED)
            *out_pid = read_pid(fd);
        close(fd);
        return status;
    }
    /* The lock works without the process id, so members can still be read when the disk is
     * full. */
    if ((status = write_pid(fd)) != OK && status != NO_SPACE) {
        close(fd);
        return status;
    }
    *out_fd = fd;
    *out_pid = (long)getpid();
    return OK;
}

/* Test the lock only if that process exists, because the test could make a start fail. */
long directory_holder(const char *dir)
{
    char path[PATH_MAX];
    CLEANUP(file_close)
    int fd = file_path(path, dir, LOCK_NAME) == OK ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    const long pid = fd < 0 ? 0 : read_pid(fd);
    const bool exists = pid > 0 && (kill((pid_t)pid, 0) == 0 || errno == EPERM);

    return exists && flock(fd, LOCK_SH | LOCK_NB) != 0 ? pid : 0;
}

/* Do not remove the file. Two processes could then each lock a different file of that name. */
void directory_unlock(int *fd)
{
    if (*fd < 0)
        return;
    close(*fd);
    *fd = -1;
}
