/* SPDX-License-Identifier: MPL-2.0 */
/* status.c - Convert LMDB's return codes, and tell a full disk from a failing one. */
#include "daemon/io/store/status.h"

#include "daemon/io/file.h"
#include "daemon/io/store/state.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

/* The probe writes more in total than LMDB writes at once. */
#define PROBE_SIZE (64 * 1024)
#define PROBE_COUNT 16

enum status status_of_lmdb(int code)
{
    switch (code) {
    case MDB_SUCCESS:
        return OK;
    case MDB_NOTFOUND:
    case ENOENT:
    case ENOTDIR:
        return NOT_FOUND;
    case MDB_KEYEXIST:
    case EEXIST:
    case ENOTEMPTY:
        return EXISTS;
    case MDB_MAP_FULL:
    case ENOSPC:
    case EDQUOT:
    case EFBIG:
        return NO_SPACE;
    case EACCES:
    case EPERM:
    case EROFS:
        return DENIED;
    case ENOMEM:
        return NO_MEMORY;
    case EAGAIN:
    case EBUSY:
    case MDB_READERS_FULL:
        return LOCKED;
    case MDB_TXN_FULL:
    case ENAMETOOLONG:
        return TOO_LARGE;
    case MDB_PAGE_NOTFOUND:
    case MDB_CORRUPTED:
    case MDB_INVALID:
    case MDB_INCOMPATIBLE:
        return STORE_DAMAGED;
    case MDB_VERSION_MISMATCH:
    case MDB_PAGE_FULL: /* see store_has_page_bug() */
        return UNSUPPORTED;
    default: /* EIO, and MDB_PANIC after one */
        return IO;
    }
}

/* Write past the end of the file, where no page is in use, and remove the bytes again. Return 0
 * if the file can grow, and otherwise the errno. */
static int probe_growth(int fd)
{
    static const uint8_t zeros[PROBE_SIZE];
    struct stat found;
    int error = 0;

    if (fstat(fd, &found) != 0)
        return errno;
    for (uint64_t i = 0; i < PROBE_COUNT && error == 0; i++)
        error = file_write_at(fd, zeros, PROBE_SIZE, (uint64_t)found.st_size + i * PROBE_SIZE);
    return ftruncate(fd, found.st_size) == 0 || error != 0 ? error : errno;
}

static bool is_full(int error)
{
    return error == ENOSPC || error == EDQUOT || error == EFBIG || error == EROFS;
}

/* LMDB reports both a short write and a disk error as EIO. After a short write the file is
 * still consistent, but after a failed sync its state is unknown. Syncing our own descriptor
 * tells the two apart, because the kernel reports lost pages once to each descriptor. The probe
 * then gives the real errno of the short write. */
enum status status_of_write(struct store *store, int code)
{
    int error = code;

    if (code == EIO) {
        error = fdatasync(store->watch_fd) != 0 ? errno : probe_growth(store->watch_fd);
        if (!is_full(error))
            error = code;
    }
    if (code == MDB_MAP_FULL)
        store->full_errno = 0;
    else if (is_full(error))
        store->full_errno = error;
    return is_full(error) ? NO_SPACE : status_of_lmdb(code);
}

bool status_file_can_grow(struct store *store)
{
    return probe_growth(store->watch_fd) == 0;
}

bool store_has_page_bug(const struct store *store)
{
    MDB_stat stat;
    int patch;

    (void)mdb_version(NULL, NULL, &patch);
    return patch < 30 && mdb_env_stat(store->env, &stat) == 0 && stat.ms_psize >= 16384;
}

enum full_cause store_full_cause(const struct store *store)
{
    return full_of_errno(store->full_errno);
}
