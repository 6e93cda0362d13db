/* SPDX-License-Identifier: MPL-2.0 */
/* map.c - the files that LMDB maps, and what happens when one cannot be read any more.
 *
 * LMDB maps two.  To the table of its readers and its locks it writes through the map.  Where
 * the file system has no room for that page any more, or is read-only since an error, the
 * kernel ends the process.  But only one process uses a node's directory (io/directory.h), and
 * nobody reads that table after it.  So it lies in memory: mmap() is answered here, since a
 * definition in the program goes before the C library's.
 *
 * The data file is only read through its map.  If it becomes shorter, or the disk does not give
 * a page, the kernel sends SIGBUS; if a page has changed, LMDB may stop at an assertion or run
 * into the void.  There is no way back from the middle of LMDB, but the operator is told. */
#include "daemon/io/store/map.h"

#include "daemon/io/store.h"
#include "daemon/io/store/check.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#define MAPS_KEPT 4      /* the store, its copy while that is made, and some */
#define LOOK_S_MAX 60    /* for a look at the file after a fault */
#define MMAP2_UNIT 4096u /* of the offset, where there is mmap2 */

static _Thread_local bool opening;
static struct {
    uintptr_t begin;
    size_t size;
    int fd;
} data[MAPS_KEPT];
static size_t data_next;
static store_broken *tell;

void map_begin(void)
{
    opening = true;
}

void map_end(void)
{
    opening = false;
}

/* --- mapping ------------------------------------------------------------------------------ */

/* long: what the symbol takes, however wide this program's off_t is. */
void *map_file(void *address, size_t size, int protection, int flags, int fd,
               long offset) __asm__("mmap");
void *map_file_64(void *address, size_t size, int protection, int flags, int fd,
                  int64_t offset) __asm__("mmap64");

static void *map(void *address, size_t size, int protection, int flags, int fd, int64_t offset)
{
#ifdef SYS_mmap2
    return (void *)syscall(SYS_mmap2, address, size, protection, flags, fd,
                           (long)(offset / MMAP2_UNIT));
#else
    return (void *)syscall(SYS_mmap, address, size, protection, flags, fd, offset);
#endif
}

/* Does a tool of LMDB's look at this store?  Then its reader counts. */
static bool is_shared(int fd)
{
    struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET, .l_len = 1 };

    return fcntl(fd, F_GETLK, &lock) != 0 || lock.l_type != F_UNLCK;
}

/* The file stays empty: such a tool refuses it as long as the daemon runs, because its reader
 * would not be seen. */
static void *map_table(size_t size, int protection, int fd)
{
    if (ftruncate(fd, 0) != 0 || ftruncate(fd, (off_t)size) != 0)
        errno = 0; /* there is no room, and it is only for others */
    return map(NULL, size, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

static void *map_any(void *address, size_t size, int protection, int flags, int fd,
                     int64_t offset)
{
    void *mapped;

    if (opening && fd >= 0 && (protection & PROT_WRITE) != 0 && !is_shared(fd))
        return map_table(size, protection, fd);
    mapped = map(address, size, protection, flags, fd, offset);
    if (opening && fd >= 0 && mapped != MAP_FAILED) {
        data[data_next].begin = (uintptr_t)mapped;
        data[data_next].size = size;
        data[data_next].fd = fd;
        data_next = (data_next + 1) % MAPS_KEPT;
    }
    return mapped;
}

void *map_file(void *address, size_t size, int protection, int flags, int fd, long offset)
{
    return map_any(address, size, protection, flags, fd, offset);
}

void *map_file_64(void *address, size_t size, int protection, int flags, int fd, int64_t offset)
{
    return map_any(address, size, protection, flags, fd, offset);
}

/* --- faults ------------------------------------------------------------------------------- */

static bool is_data(const void *address)
{
    for (size_t i = 0; i < MAPS_KEPT; i++)
        if ((uintptr_t)address - data[i].begin < data[i].size)
            return true;
    return false;
}

/* A fault anywhere else may be our own bug, or come of a page that has changed. */
static bool is_damaged(void)
{
    (void)signal(SIGALRM, SIG_DFL); /* if memory itself is in disorder, the look may not end */
    (void)alarm(LOOK_S_MAX);
    for (size_t i = 0; i < MAPS_KEPT; i++)
        if (data[i].size != 0 && check_pages(data[i].fd) == STORE_DAMAGED)
            return true;
    (void)alarm(0);
    return false;
}

/* LMDB was interrupted where it read, and holds no lock of the C library: all may be called. */
static void on_fault(int signal_number, siginfo_t *info, void *context)
{
    (void)context;
    (void)signal(SIGBUS, SIG_DFL);
    (void)signal(SIGSEGV, SIG_DFL);
    if (signal_number == SIGBUS && is_data(info->si_addr))
        tell("a page of the data file cannot be read");
    if (signal_number == SIGSEGV && is_damaged())
        tell("a page of the data file is corrupt");
    /* On return the same happens again, and is what it always was. */
}

static void on_assertion(MDB_env *env, const char *message)
{
    (void)env;
    if (tell != NULL)
        tell(message);
}

void map_watch(MDB_env *env)
{
    (void)mdb_env_set_assert(env, on_assertion);
}

void store_on_broken(store_broken *broken)
{
    struct sigaction action = { .sa_sigaction = on_fault, .sa_flags = SA_SIGINFO };

    tell = broken;
    (void)sigemptyset(&action.sa_mask);
    (void)sigaction(SIGBUS, &action, NULL);
    (void)sigaction(SIGSEGV, &action, NULL);
}
