/* SPDX-License-Identifier: MPL-2.0 */
/* temporary.c - Create and remove the temporary directories of new stores. */
#include "daemon/io/store/temporary.h"

#include "daemon/io/file.h"
#include "daemon/io/store/status.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void close_directory(DIR **directory)
{
    if (*directory != NULL)
        closedir(*directory);
}

/* Remove only LMDB's two files. A directory that contains anything else stays. Return the errno
 * if the data file cannot be removed. */
static int remove_environment(int parent, const char *name)
{
    CLEANUP(file_close)
    int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

    if (fd < 0)
        return errno == ENOTDIR || errno == ELOOP ? 0 : errno;
    if (unlinkat(fd, "data.mdb", 0) != 0 && errno != ENOENT)
        return errno;
    (void)unlinkat(fd, "lock.mdb", 0);
    (void)unlinkat(parent, name, AT_REMOVEDIR);
    return 0;
}

enum status temporary_remove(const char *dir)
{
    CLEANUP(close_directory) DIR *directory = opendir(dir);
    const struct dirent *entry;
    int error = 0;

    if (directory == NULL)
        return status_of_errno(errno);
    while (error == 0 && (entry = readdir(directory)) != NULL)
        if (strncmp(entry->d_name, TEMPORARY_NAME, strlen(TEMPORARY_NAME)) == 0)
            error = remove_environment(dirfd(directory), entry->d_name);
    return status_of_errno(error);
}

enum status temporary_make(const char *dir, char out_path[PATH_MAX])
{
    enum status status = file_path(out_path, dir, TEMPORARY_NAME "XXXXXX");

    temporary_remove(dir); /* a leftover is not in the way, because the name is new */
    if (status == OK && mkdtemp(out_path) == NULL)
        status = status_of_lmdb(errno);
    return status;
}
