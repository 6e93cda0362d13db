/* SPDX-License-Identifier: MPL-2.0 */
/* subprocess.c - Run other programs with posix_spawn(). */
#include "daemon/program/subprocess.h"

#include "daemon/io/file.h"
#include "daemon/program/command.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

int subprocess_wait(pid_t child)
{
    int status = 0;

    while (waitpid(child, &status, 0) < 0)
        if (errno != EINTR)
            return -1;
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

/* Start a program with the usual signal dispositions and umask.  Returns 0 or an errno
 * value. */
static int start_program(const char *const *arguments, posix_spawn_file_actions_t *actions,
                         pid_t *out_child)
{
    posix_spawnattr_t attributes;
    const mode_t mask = umask(022);
    sigset_t ours;
    int error;

    (void)fflush(NULL);
    (void)sigemptyset(&ours);
    (void)sigaddset(&ours, SIGPIPE);
    (void)sigaddset(&ours, SIGXFSZ);
    if ((error = posix_spawnattr_init(&attributes)) == 0) {
        (void)posix_spawnattr_setsigdefault(&attributes, &ours);
        (void)posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGDEF);
        error = posix_spawnp(out_child, arguments[0], actions, &attributes,
                             (char *const *)arguments, environ);
        (void)posix_spawnattr_destroy(&attributes);
    }
    (void)umask(mask);
    return error;
}

int subprocess_run(const char *const *arguments)
{
    pid_t child;
    const int error = start_program(arguments, NULL, &child);

    if (error == 0)
        return subprocess_wait(child);
    command_error("cannot start %s: %s", arguments[0], strerror(error));
    return -1;
}

int subprocess_capture(const char *const *arguments)
{
    const int fd = memfd_create("output", MFD_CLOEXEC);
    posix_spawn_file_actions_t actions;
    pid_t child;

    if (fd >= 0 && posix_spawn_file_actions_init(&actions) == 0) {
        if (posix_spawn_file_actions_adddup2(&actions, fd, STDOUT_FILENO) == 0 &&
            posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY,
                                             0) == 0 &&
            start_program(arguments, &actions, &child) == 0)
            (void)subprocess_wait(child);
        (void)posix_spawn_file_actions_destroy(&actions);
        (void)lseek(fd, 0, SEEK_SET);
    }
    return fd;
}

bool subprocess_unit_is(const char *unit, const char *property, const char *value)
{
    CLEANUP(file_close) int fd = -1;
    char option[64];
    char answer[64] = "";

    (void)snprintf(option, sizeof option, "--property=%s", property);
    fd = subprocess_capture(SUBPROCESS_WORDS("systemctl", "show", option, "--value", unit));
    if (fd < 0 || read(fd, answer, sizeof answer - 1) <= 0)
        return false;
    answer[strcspn(answer, "\n")] = '\0';
    return strcmp(answer, value) == 0;
}

const char *subprocess_find_client(char path[PATH_MAX])
{
    static const char name[] = "chapterctl";
    const ssize_t size = readlink("/proc/self/exe", path, PATH_MAX - sizeof name);
    char *slash;

    if (size <= 0)
        return name;
    path[size] = '\0';
    if ((slash = strrchr(path, '/')) == NULL)
        return name;
    memcpy(slash + 1, name, sizeof name);
    return access(path, X_OK) == 0 ? path : name;
}
