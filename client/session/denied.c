/* SPDX-License-Identifier: MPL-2.0 */
/* denied.c - Build the remedy for "permission denied" on the control socket. */
#include "client/session/denied.h"

#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "proto/base/text_add.h"
#include "proto/base/words.h"

static void directory_of(const char *path, char out[PATH_MAX])
{
    const char *slash = strrchr(path, '/');
    const size_t size = slash == NULL ? 0 : slash == path ? 1 : (size_t)(slash - path);

    (void)snprintf(out, PATH_MAX, "%.*s", size == 0 ? 1 : (int)size, size == 0 ? "." : path);
}

/* Find the directory that holds the socket.  For the system service, the path in /run is a
 * symbolic link to it. */
static void find_directory(const char *socket_path, char out[PATH_MAX])
{
    char target[PATH_MAX];
    const ssize_t size = readlink(socket_path, target, sizeof target - 1);

    if (size > 0 && target[0] == '/') {
        target[size] = '\0';
        directory_of(target, out);
    } else {
        directory_of(socket_path, out);
    }
}

static void name_group(gid_t id, char *out, size_t out_size)
{
    const struct group *group = getgrgid(id);

    if (group != NULL)
        (void)snprintf(out, out_size, "%s", group->gr_name);
    else
        (void)snprintf(out, out_size, "%lu", (unsigned long)id);
}

void denied_remedy(const char *socket_path, char *out, size_t out_size)
{
    const struct passwd *user = getpwuid(geteuid());
    char directory[PATH_MAX];
    char quoted[WORDS_QUOTED_SIZE(SOCKET_PATH_SIZE)];
    char quoted_directory[WORDS_QUOTED_SIZE(SOCKET_PATH_SIZE)];
    char group[64];
    struct stat found;

    (void)words_quote(quoted, sizeof quoted, socket_path);
    (void)snprintf(out, out_size, "sudo chapterctl -s %s ...", quoted);
    find_directory(socket_path, directory);
    if (strlen(directory) >= SOCKET_PATH_SIZE || stat(directory, &found) != 0)
        return;
    name_group(found.st_gid, group, sizeof group);
    (void)words_quote(quoted_directory, sizeof quoted_directory, directory);
    text_add(out, out_size,
             "   (or join the socket's group, which may run commands such as status, "
             "counts and explain: run %s%s%ssudo usermod -aG %s %s, then log in again)",
             (found.st_mode & S_IXGRP) != 0 ? "" : "sudo chmod g+x ",
             (found.st_mode & S_IXGRP) != 0 ? "" : quoted_directory,
             (found.st_mode & S_IXGRP) != 0 ? "" : " and ", group,
             user != NULL ? user->pw_name : "USER");
}
