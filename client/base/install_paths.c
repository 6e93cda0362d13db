/* SPDX-License-Identifier: MPL-2.0 */
/* install_paths.c - Find installed files relative to /proc/self/exe. */
#include "client/base/install_paths.h"

#include <errno.h>
#include <limits.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

bool install_paths_resolve(const char *place, char *out, size_t out_size)
{
    char program[PATH_MAX];
    const ssize_t size = readlink("/proc/self/exe", program, sizeof program - 1);
    const char *slash;
    int printed;

    if (size < 0)
        return false;
    program[size] = '\0';
    if ((slash = strrchr(program, '/')) == NULL)
        return false;
    printed = snprintf(out, out_size, "%.*s/%s", (int)(slash - program), program, place);
    return printed >= 0 && (size_t)printed < out_size;
}

bool install_paths_run(const char *const *arguments, const int files[4], int *out_status)
{
    posix_spawn_file_actions_t actions;
    char path[PATH_MAX];
    bool started = true;
    pid_t pid;

    if (!install_paths_resolve(arguments[0], path, sizeof path) ||
        posix_spawn_file_actions_init(&actions) != 0)
        return false;
    for (int i = 0; i < 4 && started; i++)
        started = files[i] < 0 || posix_spawn_file_actions_adddup2(&actions, files[i], i) == 0;
    started = started &&
              posix_spawn(&pid, path, &actions, NULL, (char *const *)arguments, environ) == 0;
    (void)posix_spawn_file_actions_destroy(&actions);
    while (started && waitpid(pid, out_status, 0) < 0 && errno == EINTR)
        continue;
    return started;
}
