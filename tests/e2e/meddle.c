/* SPDX-License-Identifier: MPL-2.0 */
/* meddle.c - preloaded into chapterd by the tests: what the system says is not what they have.
 * The file that MEDDLE names holds one word; without it all is as it is.
 *
 * hup        somebody reloads the daemon before it has done anything
 * no-connect every connect() fails
 * read-only  the database can only be read
 * quota      half of what is written to the database is, and then nothing more
 * slow-flush a flush of the database takes as long as the file says so */
/* Both names of each call are here, because some libraries use that for 32-bit offsets. */
#undef _FILE_OFFSET_BITS
#undef _TIME_BITS
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <dlfcn.h>

static bool meddles(const char *what)
{
    const char *path = getenv("MEDDLE");
    const int fd = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    char word[32] = "";
    ssize_t size;

    if (fd < 0)
        return false;
    size = read(fd, word, sizeof word - 1);
    close(fd);
    return size > 0 && strcmp(word, what) == 0;
}

static void *next(const char *name)
{
    void *function = dlsym(RTLD_NEXT, name);

    if (function == NULL)
        abort();
    return function;
}

int meddle_connect(int fd, const struct sockaddr *address, socklen_t size) __asm__("connect");
int meddle_connect(int fd, const struct sockaddr *address, socklen_t size)
{
    if (!meddles("no-connect"))
        return (int)syscall(SYS_connect, fd, address, size);
    errno = ENETUNREACH;
    return -1;
}

/* The first that main calls. */
int sodium_init(void);
int sodium_init(void)
{
    static bool once;
    int (*init)(void);

    *(void **)&init = next("sodium_init");
    if (!once && meddles("hup"))
        (void)raise(SIGHUP);
    once = true;
    return init();
}

/* --- the database ------------------------------------------------------------------------- */

static bool is_file(int fd, const char *name)
{
    char link[64];
    char path[4096];
    ssize_t size;

    (void)snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    size = readlink(link, path, sizeof path - 1);
    path[size > 0 ? size : 0] = '\0';
    return strstr(path, name) != NULL;
}

static bool is_database(int fd)
{
    return is_file(fd, "/db/data.mdb") || is_file(fd, "/db/redo.log");
}

/* A commit ends with a short write to a meta page.  If that fails, LMDB refuses all further
 * work, so a fault that begins during a commit must wait for the next one. */
static bool ends_commit(int fd, size_t size, off_t offset)
{
    const long page = sysconf(_SC_PAGESIZE);

    return size < (size_t)page && offset < 2 * page && is_file(fd, "/db/data.mdb");
}

/* How much of size may be written; -1 with errno. */
static ssize_t allowed(int fd, size_t size)
{
    static bool halved;

    if (!is_database(fd))
        return (ssize_t)size;
    if (meddles("read-only")) {
        errno = EROFS;
        return -1;
    }
    if (!meddles("quota")) {
        halved = false;
        return (ssize_t)size;
    }
    if (!halved && size > 4096) {
        halved = true;
        return (ssize_t)(size / 2);
    }
    errno = EDQUOT;
    return -1;
}

ssize_t pwrite(int fd, const void *bytes, size_t size, off_t offset)
{
    const ssize_t use = ends_commit(fd, size, offset) ? (ssize_t)size : allowed(fd, size);

    return use < 0 ? -1 : syscall(SYS_pwrite64, fd, bytes, use, (off64_t)offset);
}

ssize_t pwrite64(int fd, const void *bytes, size_t size, off64_t offset)
{
    return pwrite(fd, bytes, size, offset);
}

/* Part by part: one of them may be the last. */
ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t offset)
{
    ssize_t all = 0;

    for (int i = 0; i < count; i++) {
        const ssize_t written = pwrite(fd, parts[i].iov_base, parts[i].iov_len, offset + all);

        if (written < 0)
            return all > 0 ? all : -1;
        all += written;
        if ((size_t)written < parts[i].iov_len)
            break;
    }
    return all;
}

ssize_t writev(int fd, const struct iovec *parts, int count)
{
    ssize_t written;

    if (!is_database(fd))
        return syscall(SYS_writev, fd, parts, count);
    written = pwritev(fd, parts, count, lseek(fd, 0, SEEK_CUR));
    if (written > 0)
        (void)lseek(fd, written, SEEK_CUR);
    return written;
}

int fdatasync(int fd)
{
    while (is_database(fd) && meddles("slow-flush"))
        (void)usleep(1000);
    return (int)syscall(SYS_fdatasync, fd);
}
