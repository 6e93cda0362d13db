/* SPDX-License-Identifier: MPL-2.0 */
/* offline.c - Derive the node's directory from its socket, and let chapterd examine it. */
#include "client/session/offline.h"

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <spawn.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "chapterd/control.h"
#include "client/base/install_paths.h"

#define SYSTEM_SOCKET "/run/chapterd/" CONTROL_SOCKET_NAME
#define SYSTEM_DIRECTORY "/var/lib/chapterd"

static json_t *read_output(const char *const *arguments)
{
    posix_spawn_file_actions_t actions;
    json_t *result = NULL;
    pid_t pid = 0;
    int ends[2];

    if (posix_spawn_file_actions_init(&actions) != 0)
        return NULL;
    if (pipe2(ends, O_CLOEXEC) == 0) {
        if (posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO) != 0 ||
            posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY,
                                             0) != 0 ||
            posix_spawn(&pid, arguments[0], &actions, NULL, (char *const *)arguments,
                        environ) != 0)
            pid = 0;
        (void)close(ends[1]);
        result = json_loadfd(ends[0], 0, NULL);
        (void)close(ends[0]);
    }
    (void)posix_spawn_file_actions_destroy(&actions);
    if (pid != 0)
        (void)waitpid(pid, NULL, 0);
    return result;
}

json_t *offline_examine(const char *socket_path, const char *file)
{
    char program[PATH_MAX];
    char path[PATH_MAX];
    const char *arguments[8] = { program, "check-config", "--json" };
    const bool is_default = strcmp(socket_path, SYSTEM_SOCKET) == 0;
    size_t count = 3;

    (void)snprintf(path, sizeof path, "%s", socket_path);
    if (!install_paths_resolve("chapterd", program, sizeof program) ||
        (file == NULL && strcmp(basename(path), CONTROL_SOCKET_NAME) != 0))
        return NULL;
    /* Without a system service, chapterd knows this user's default directory. */
    if (!is_default || access(SYSTEM_DIRECTORY, F_OK) == 0) {
        arguments[count++] = "--dir";
        arguments[count++] = is_default ? SYSTEM_DIRECTORY : dirname(path);
    }
    arguments[count++] = "--";
    arguments[count] = file;
    return read_output(arguments);
}
