/* SPDX-License-Identifier: MPL-2.0 */
/* sim_inodes.c - Give files the same identity in every run of a plan.
 *
 * The store records its data file's inode, birth time and disk (daemon/io/store/marker.c).  A
 * held backup includes them, so the real values would change its compressed size from run to
 * run.  The linker's --wrap directs the daemon's calls here. */
#include <errno.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>

#include "chapterd/status.h"
#include "tests/sim/sim_wrap.h"

#define INODES_MAX 65536

static struct inode {
    uint64_t number, born_ns;
} inodes[INODES_MAX];
static size_t inode_count;

void sim_inodes_forget(void)
{
    inode_count = 0;
}

/* Number the files in the order in which they are first seen. */
int __wrap_statx(int fd, const char *path, int flags, unsigned mask, struct statx *found)
{
    size_t at = 0;

    if (__real_statx(fd, path, flags, mask, found) != 0)
        return -1;
    const struct inode inode = { found->stx_ino,
                                 (uint64_t)found->stx_btime.tv_sec * 1000000000 +
                                     found->stx_btime.tv_nsec };

    while (at < inode_count && memcmp(&inodes[at], &inode, sizeof inode) != 0)
        at++;
    ASSERT(at < INODES_MAX);
    inodes[at] = inode;
    inode_count += at == inode_count;
    *found = (struct statx){ .stx_mask = STATX_INO, .stx_ino = at + 1 };
    return 0;
}

int __wrap_fstatfs(int, struct statfs *found)
{
    memset(found, 0, sizeof *found);
    return 0;
}

/* The marker only asks for the disk's UUID. */
int __wrap_ioctl(int, unsigned long, ...)
{
    errno = ENOTTY;
    return -1;
}
