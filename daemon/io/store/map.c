/* SPDX-License-Identifier: MPL-2.0 */
/* map.c - Override mmap() for LMDB's files, and report faults in the mapped data file.
 *
 * LMDB maps two files. It writes to the lock file, which holds its table of readers, through
 * the map. If the file system is full or has become read-only, such a write makes the kernel
 * kill the process. But only one process uses a node's directory (io/directory.h), and the
 * table is not needed after that process ends. This file therefore defines mmap(), which takes
 * precedence over the C library's, and gives LMDB anonymous memory for the table.
 *
 * The data file is only read through its map. If the file is truncated or the disk cannot read
 * a page, the kernel sends SIGBUS. If a page is corrupt, LMDB may fail an assertion or follow a
 * wild pointer. The process cannot recover from inside LMDB, but it tells the operator what
 * happened. */
#include "daemon/io/store/map.h"

#include "daemon/io/store.h"
#include "daemon/io/store/check.h"
#include "daemon/io/store/state.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#define MAPS_KEPT 4      /* the store, a copy during compaction, and spares */
#define LOOK_S_MAX 60    /* time limit for checking the file after a fault */
#define MMAP2_UNIT 4096u /* the unit of mmap2's offset */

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

/* The offset of the symbol mmap is a long, regardless of the width of off_t in this program. */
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

/* Check whether another process, such as an LMDB tool, has the store open. Its readers must
 * then be visible, so the real lock file is used. */
static bool is_shared(int fd)
{
    struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET, .l_len = 1 };

    return fcntl(fd, F_GETLK, &lock) != 0 || lock.l_type != F_UNLCK;
}

/* Leave the lock file zeroed. LMDB's tools then refuse to open the store while the daemon runs,
 * which is right because the daemon would not see their readers. */
static void *map_table(size_t size, int protection, int fd)
{
    if (ftruncate(fd, 0) != 0 || ftruncate(fd, (off_t)size) != 0)
        errno = 0; /* the disk is full, but only other processes need the file */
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

void store_unmap_pages(struct store *store)
{
    int fd;

    if (store->env == NULL || mdb_env_get_fd(store->env, &fd) != 0)
        return;
    /* Only the newest map with this descriptor is still open. */
    for (size_t age = 1; age <= MAPS_KEPT; age++) {
        const size_t i = (data_next + MAPS_KEPT - age) % MAPS_KEPT;

        if (data[i].fd == fd) {
            (void)madvise((void *)data[i].begin, data[i].size, MADV_DONTNEED);
            return;
        }
    }
}

/* --- faults ------------------------------------------------------------------------------- */

static bool is_data(const void *address)
{
    for (size_t i = 0; i < MAPS_KEPT; i++)
        if ((uintptr_t)address - data[i].begin < data[i].size)
            return true;
    return false;
}

/* A fault outside the map may be our own bug or the result of a corrupt page, so check the
 * file. */
static bool is_damaged(void)
{
    (void)signal(SIGALRM, SIG_DFL); /* with corrupt memory, the check may never end */
    (void)alarm(LOOK_S_MAX);
    for (size_t i = 0; i < MAPS_KEPT; i++)
        if (data[i].size != 0 && check_pages(data[i].fd) == STORE_DAMAGED)
            return true;
    (void)alarm(0);
    return false;
}

/* The signal interrupted a read in LMDB, which holds no lock of the C library. It is therefore
 * safe to call any function here. */
static void on_fault(int signal_number, siginfo_t *info, void *context)
{
    (void)context;
    (void)signal(SIGBUS, SIG_DFL);
    (void)signal(SIGSEGV, SIG_DFL);
    if (signal_number == SIGBUS && is_data(info->si_addr))
        tell("a page of the data file cannot be read");
    if (signal_number == SIGSEGV && is_damaged())
        tell("a page of the data file is corrupt");
    /* On return the fault occurs again, this time with the default action. */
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
