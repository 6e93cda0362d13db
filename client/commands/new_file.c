/* SPDX-License-Identifier: MPL-2.0 */
/* new_file.c - Create an output file without overwriting an existing one. */
#include "client/commands/new_file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "client/base/sudo.h"
#include "client/output/report.h"

FILE *new_file_open(const struct options *options, const char *path, mode_t mode)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    FILE *file = fd >= 0 ? fdopen(fd, "w") : NULL;

    if (file != NULL && !sudo_give_file(fd))
        report_warning(options,
                       "%s belongs to root, because its owner could not be changed (%s)", path,
                       strerror(errno));
    if (file != NULL)
        return file;
    if (errno == EEXIST)
        report_error(options, "choose another name", "%s already exists", path);
    else
        report_error(options, "choose a directory that you can write to",
                     "%s cannot be written: %s", path, strerror(errno));
    if (fd >= 0) {
        (void)close(fd);
        (void)unlink(path);
    }
    return NULL;
}
