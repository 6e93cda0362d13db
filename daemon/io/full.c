/* SPDX-License-Identifier: MPL-2.0 */
/* full.c - Diagnose why the store cannot be written. */
#include "daemon/io/full.h"

#include <errno.h>
#include <stdint.h>
#include <sys/resource.h>
#include <sys/statvfs.h>

#define DISK_FULL_SIZE (1024ull * 1024)

const char *full_text(enum full_cause cause)
{
#define FULL_TEXT(cause, what, remedy) what,
    static const char *const texts[] = { FULL_TABLE(FULL_TEXT) };
#undef FULL_TEXT

    return texts[cause];
}

const char *full_remedy(enum full_cause cause)
{
#define FULL_REMEDY(cause, what, remedy) remedy,
    static const char *const remedies[] = { FULL_TABLE(FULL_REMEDY) };
#undef FULL_REMEDY

    return remedies[cause];
}

enum full_cause full_of_errno(int error)
{
    switch (error) {
    case 0:
        return FULL_STORE;
    case EDQUOT:
        return FULL_QUOTA;
    case EFBIG:
        return FULL_FILE;
    case EROFS:
        return FULL_READ_ONLY;
    default:
        return FULL_DISK;
    }
}

enum full_cause full_look(const char *dir)
{
    struct rlimit limit;
    struct statvfs disk;

    if (statvfs(dir, &disk) == 0) {
        if ((disk.f_flag & ST_RDONLY) != 0)
            return FULL_READ_ONLY;
        if ((uint64_t)disk.f_bavail * disk.f_frsize < DISK_FULL_SIZE)
            return FULL_DISK;
    }
    return getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY ? FULL_FILE
                                                                                   : FULL_QUOTA;
}
