/* SPDX-License-Identifier: MPL-2.0 */
/* chapter.c - Name, find and lock hosted chapters. */
#include "daemon/program/host/chapter.h"

#include "daemon/io/file.h"
#include "daemon/program/command.h"
#include "daemon/program/pending.h"
#include "daemon/turn/config.h"
#include "proto/record.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define RUNTIME "/run/chapterd-host"

static void surround(char out[HOSTED_TEXT_SIZE], const char *before, const char *name,
                     const char *after)
{
    (void)snprintf(out, HOSTED_TEXT_SIZE, "%s%s%s", before, name, after);
}

bool hosted_init(const char *name, struct hosted *out_chapter)
{
    /* A DNS label cannot end with a hyphen, and browsers decode one that starts with xn--. */
    if (!code_valid(slice_of_text(name)) || name[strlen(name) - 1] == '-' ||
        strncmp(name, "xn--", 4) == 0)
        return false;
    memcpy(out_chapter->name, name, strlen(name) + 1);
    surround(out_chapter->user, "chapterd-host-", name, "");
    surround(out_chapter->unit, "chapterd@", name, ".service");
    surround(out_chapter->dir, HOSTED_NODES "/", name, "");
    surround(out_chapter->leaving, HOSTED_NODES "/", name, HOSTED_LEAVING);
    surround(out_chapter->receipt, HOSTED_NODES "/.", name, ".receipt");
    surround(out_chapter->backups, HOSTED_BACKUPS "/", name, "");
    surround(out_chapter->control_socket, HOSTED_NODES "/", name, CONTROL_PATH_SUFFIX);
    surround(out_chapter->web_socket, RUNTIME "/", name, ".sock");
    return true;
}

bool hosted_of_directory(const char *dir, struct hosted *out_chapter)
{
    static const char prefix[] = HOSTED_NODES "/";

    return strncmp(dir, prefix, sizeof prefix - 1) == 0 &&
           hosted_init(dir + sizeof prefix - 1, out_chapter);
}

bool hosted_has(const char *dir, const char *name)
{
    char path[PATH_MAX];

    return file_path(path, dir, name) != OK || access(path, F_OK) == 0 || errno != ENOENT;
}

bool hosted_is_complete(const struct hosted *chapter)
{
    return hosted_has(chapter->dir, "db") && hosted_has(chapter->dir, "keys/sign") &&
           !hosted_has(chapter->dir, PENDING_NAME);
}

bool hosted_need_root(void)
{
    if (geteuid() == 0)
        return true;
    command_error("only root can manage hosted chapters");
    command_remedy("run the command with sudo");
    return false;
}

bool hosted_find(const char *name, struct hosted *out_chapter)
{
    if (hosted_init(name, out_chapter) &&
        (hosted_has(out_chapter->dir, ".") || hosted_has(out_chapter->leaving, ".")))
        return true;
    command_error("no chapter named \"%s\" is hosted on this machine", name);
    command_remedy("run chapterd host list to see the names. The final backups of removed "
                   "chapters are in %s.",
                   HOSTED_BACKUPS);
    return false;
}

bool hosted_cannot(const char *action, const char *path)
{
    command_error("cannot %s %s: %s", action, path, strerror(errno));
    command_remedy("check the disk (df -h, dmesg), then run the same command again");
    return false;
}

bool hosted_make_directory(const char *path, unsigned mode)
{
    const mode_t mask = umask(0);
    const bool made = mkdir(path, mode) == 0 ? file_sync_parent(path) == OK : errno == EEXIST;

    (void)umask(mask);
    return made || hosted_cannot("create", path);
}

bool hosted_lock(const struct hosted *chapter, int *out_fd)
{
    char path[HOSTED_TEXT_SIZE];
    int fd;

    surround(path, RUNTIME "/", chapter->name, ".lock");
    if (!hosted_make_directory(RUNTIME, 0755))
        return false;
    if ((fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600)) < 0)
        return hosted_cannot("create", path);
    if (flock(fd, LOCK_EX | LOCK_NB) == 0) {
        *out_fd = fd;
        return true;
    }
    (void)close(fd);
    command_error("another command is adding or removing %s", chapter->name);
    command_remedy("wait until that command has finished");
    return false;
}
