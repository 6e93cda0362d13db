/* SPDX-License-Identifier: MPL-2.0 */
/* job.c - Write the list or an error. */
#include "client/source/fetch/job.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "client/base/temporary.h"

void job_fail(const char *format, ...)
{
    va_list arguments;
    json_t *error;

    va_start(arguments, format);
    error = json_vsprintf(format, arguments);
    va_end(arguments);
    (void)json_dumpfd(json_pack("{s:o}", "error", error), STDOUT_FILENO, 0);
    _exit(1);
}

int job_open(const char *path)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    struct stat state;

    if (fd < 0 || fstat(fd, &state) != 0)
        job_fail("the daemon's user cannot read %s: %s", path, strerror(errno));
    if (!S_ISREG(state.st_mode))
        job_fail("%s is not a regular file", path);
    return fd;
}

void job_fail_too_large(void)
{
    job_fail("the list is larger than %zu MiB", JOB_SIZE_MAX >> 20);
}

void job_write(const void *data, size_t size)
{
    static size_t written;

    if (size > JOB_SIZE_MAX - written)
        job_fail_too_large();
    if (temporary_write(JOB_LIST_FD, data, size, written) != OK)
        job_fail("cannot save the list in %s: %s", temporary_directory(), strerror(errno));
    written += size;
}
