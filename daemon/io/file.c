/* SPDX-License-Identifier: MPL-2.0 */
/* file.c - Write files atomically, and convert errno to a status. */
#include "daemon/io/file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define SHRINK_SIZE ((off_t)4 * 1024 * 1024)
#define SHRINK_PAUSE_US 20000

enum status status_of_errno(int error)
{
    switch (error) {
    case 0:
        return OK;
    case ENOENT:
    case ENOTDIR:
        return NOT_FOUND;
    case EEXIST:
    case ENOTEMPTY:
        return EXISTS;
    case EACCES:
    case EPERM:
    case EROFS:
    case ELOOP:
        return DENIED;
    case ENOSPC:
    case EDQUOT:
    case EFBIG:
        return NO_SPACE;
    case ENOMEM:
    case EMFILE:
    case ENFILE:
        return NO_MEMORY;
    case ENAMETOOLONG:
        return TOO_LARGE;
    case EINVAL:
        return INVALID;
    case EAGAIN:
    case EINTR:
        return AGAIN;
    case ENOSYS:
    case EOPNOTSUPP:
        return UNSUPPORTED;
    default:
        return IO;
    }
}

bool file_exists(const char *dir, const char *name)
{
    char path[PATH_MAX];

    return file_path(path, dir, name) == OK && access(path, F_OK) == 0;
}

void file_close(const int *fd)
{
    if (*fd >= 0)
        close(*fd);
}

/* Check that the file has no name and that nobody else, such as a backup program, has it open.
 * The kernel grants a write lease only then. Make the lease's signal one that is ignored. */
static bool is_abandoned(int fd, const struct stat *found)
{
    return found->st_nlink == 0 && fcntl(fd, F_SETSIG, SIGURG) == 0 &&
           fcntl(fd, F_SETLEASE, F_WRLCK) == 0 && fcntl(fd, F_SETLEASE, F_UNLCK) == 0;
}

/* Shrink the file in steps. Freeing it at once can delay every flush on the same disk. */
static void *close_in_thread(void *context)
{
    CLEANUP(file_close) const int fd = (int)(intptr_t)context;
    struct stat found;

    do
        (void)usleep(SHRINK_PAUSE_US);
    while (fstat(fd, &found) == 0 && found.st_size > SHRINK_SIZE && is_abandoned(fd, &found) &&
           ftruncate(fd, found.st_size - SHRINK_SIZE) == 0);
    return NULL;
}

void file_close_deleted(int fd)
{
    struct stat found;
    pthread_t thread;
    sigset_t all;
    sigset_t before;

    if (fd < 0 || fstat(fd, &found) != 0 || found.st_size <= SHRINK_SIZE) {
        file_close(&fd);
        return;
    }
    (void)sigfillset(&all); /* signals must wake the event loop */
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    if (pthread_create(&thread, NULL, close_in_thread, (void *)(intptr_t)fd) == 0)
        (void)pthread_detach(thread);
    else
        close(fd);
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
}

enum status file_path(char out[PATH_MAX], const char *dir, const char *name)
{
    const int length = snprintf(out, PATH_MAX, "%s/%s", dir, name);

    return length >= 0 && length < PATH_MAX ? OK : TOO_LARGE;
}

int file_read_at(int fd, uint8_t *bytes, size_t size, uint64_t at)
{
    for (size_t done = 0; done < size;) {
        const ssize_t got = pread(fd, bytes + done, size - done, (off_t)(at + done));

        if (got > 0)
            done += (size_t)got;
        else if (got == 0 || errno != EINTR)
            return got == 0 ? ENOENT : errno;
    }
    return 0;
}

int file_write_at(int fd, const uint8_t *bytes, size_t size, uint64_t at)
{
    for (size_t done = 0; done < size;) {
        const ssize_t written = pwrite(fd, bytes + done, size - done, (off_t)(at + done));

        if (written > 0)
            done += (size_t)written;
        else if (written == 0 || errno != EINTR)
            return written == 0 ? ENOSPC : errno;
    }
    return 0;
}

enum status file_write_all(int fd, struct slice data)
{
    while (data.size > 0) {
        const ssize_t written = write(fd, data.data, data.size);

        if (written < 0 && errno == EINTR)
            continue;
        if (written < 0)
            return status_of_errno(errno);
        data.data += written;
        data.size -= (size_t)written;
    }
    return OK;
}

enum status file_sync_parent(const char *path)
{
    char parent[PATH_MAX];
    const char *slash = strrchr(path, '/');
    const size_t size = slash == NULL ? 1 : (size_t)(slash - path) + 1;
    int fd;
    int error;

    if (size >= sizeof parent)
        return TOO_LARGE;
    memcpy(parent, slash == NULL ? "." : path, size);
    parent[size] = '\0';
    fd = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return status_of_errno(errno);
    error = fsync(fd) == 0 ? 0 : errno;
    close(fd);
    return status_of_errno(error);
}

/* Set the mode before writing any data, and regardless of the umask. */
static enum status fill(int fd, unsigned mode, struct slice data)
{
    enum status status;

    if (fchmod(fd, (mode_t)mode) != 0)
        return status_of_errno(errno);
    if ((status = file_write_all(fd, data)) != OK)
        return status;
    return fsync(fd) == 0 ? OK : status_of_errno(errno);
}

enum status file_write_safely(const char *path, unsigned mode, struct slice data)
{
    char temporary[PATH_MAX];
    const int length = snprintf(temporary, sizeof temporary, "%s.new", path);
    enum status status;
    int fd;

    if (length < 0 || (size_t)length >= sizeof temporary)
        return TOO_LARGE;
    /* The temporary name is fixed, so the next writer overwrites what a killed one left behind.
     * The directory lock ensures that there is only one writer. */
    fd = open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0)
        return status_of_errno(errno);
    status = fill(fd, mode, data);
    if (close(fd) != 0 && status == OK)
        status = status_of_errno(errno);
    if (status == OK && rename(temporary, path) != 0)
        status = status_of_errno(errno);
    if (status != OK) {
        unlink(temporary);
        return status;
    }
    return file_sync_parent(path);
}
