/* SPDX-License-Identifier: MPL-2.0 */
/* machine.c - Let a daemon believe that it runs on another machine.  machines.py preloads this
 * library, and gives the kernel's boot id in TEST_MACHINE. */
#undef _FORTIFY_SOURCE
#undef _TIME_BITS
#undef _FILE_OFFSET_BITS
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
int open(const char *path, int flags, ...)
{
    const char *id = getenv("TEST_MACHINE");
    va_list arguments;

    va_start(arguments);
    const bool creates = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
    const mode_t mode = creates ? va_arg(arguments, mode_t) : 0;

    va_end(arguments);
    if (id == NULL || strcmp(path, "/proc/sys/kernel/random/boot_id") != 0)
        return (int)syscall(SYS_openat, AT_FDCWD, path, flags | O_LARGEFILE, mode);
    const int fd = memfd_create("boot_id", MFD_CLOEXEC);

    return pwrite(fd, id, strlen(id), 0) < 0 ? -1 : fd;
}

[[gnu::alias("open")]] int open64(const char *, int, ...);
