/* SPDX-License-Identifier: MPL-2.0 */
/* service.c - Set up and start chapterd as a system service.
 *
 * This automates what an operator would do with chown, runuser, systemctl and `chapterctl
 * wait`. */
#include "daemon/program/service.h"

#include "daemon/io/clock.h"
#include "daemon/io/file.h"
#include "daemon/program/command.h"
#include "daemon/program/host/chapter.h"
#include "daemon/program/subprocess.h"
#include "daemon/turn/config.h"
#include "proto/base/words.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

#define SERVICE_USER "chapterd"
#define SERVICE_UNIT "chapterd.service"
#define ANSWER_MS 60000 /* the daemon checks its store before it answers */
#define ANSWER_PAUSE_MS 100
#define CATCH_UP_SECONDS "300"

bool service_is_meant(const char *dir_given)
{
    return dir_given == NULL && geteuid() == 0 &&
           subprocess_unit_is(SERVICE_UNIT, "LoadState", "loaded");
}

/* --- as its user -------------------------------------------------------------------------- */

/* Create the directory for the service's user.  A node that another user owns is left alone,
 * because that may be deliberate. */
static bool make_directory(const char *dir, const struct passwd *user)
{
    struct stat found;

    if ((mkdir(dir, 0700) != 0 && errno != EEXIST) || stat(dir, &found) != 0) {
        command_error("cannot create %s: %s", dir, strerror(errno));
        command_remedy(
            "check the disk space and the permissions of the parent directory (df -h, ls -la)");
        return false;
    }
    if (found.st_uid == user->pw_uid)
        return true;
    if (file_exists(dir, "keys") || file_exists(dir, "db")) {
        command_error("%s holds a node that does not belong to the service's user, %s", dir,
                      user->pw_name);
        command_remedy("change its owner with chown -R %s: %s and run the command again",
                       user->pw_name, dir);
        return false;
    }
    /* The group needs search permission to reach the control socket. */
    if (chown(dir, user->pw_uid, user->pw_gid) == 0 && chmod(dir, 0710) == 0)
        return true;
    command_error("cannot change the owner of %s to %s: %s", dir, user->pw_name,
                  strerror(errno));
    command_remedy("put the directory on a file system that supports file ownership");
    return false;
}

/* Give up root's capabilities, except the one that the unit grants: to listen on a port below
 * 1024.  A container may withhold that one, too. */
static bool keep_low_ports(void)
{
    struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
    struct __user_cap_data_struct rights[_LINUX_CAPABILITY_U32S_3] = { 0 };

    rights[0].effective = rights[0].permitted = CAP_TO_MASK(CAP_NET_BIND_SERVICE);
    if (syscall(SYS_capset, &header, rights) == 0)
        return true;
    memset(rights, 0, sizeof rights);
    return syscall(SYS_capset, &header, rights) == 0;
}

/* A user from a container or another machine may have no name here. */
static bool become(const struct passwd *user)
{
    const bool keeps = prctl(PR_SET_KEEPCAPS, 1L, 0L, 0L, 0L) == 0;
    const int grouped =
        user->pw_name != NULL ? initgroups(user->pw_name, user->pw_gid) : setgroups(0, NULL);

    if (grouped == 0 && setgid(user->pw_gid) == 0 && setuid(user->pw_uid) == 0 &&
        (!keeps || keep_low_ports()))
        return true;
    command_error("cannot switch to user %u: %s", (unsigned)user->pw_uid, strerror(errno));
    command_remedy(
        "run the command as root, outside any container that restricts changing users");
    return false;
}

static const struct passwd *find_user(const char *name)
{
    const struct passwd *user = getpwnam(name);

    if (user == NULL) {
        command_error("the service's user, %s, does not exist", name);
        command_remedy("create the user with systemd-sysusers, then run the command again");
    }
    return user;
}

static bool is_system_directory(const char *dir)
{
    char path[PATH_MAX];
    char system_path[PATH_MAX];

    if (realpath(dir, path) != NULL && realpath(COMMAND_SYSTEM_DIRECTORY, system_path) != NULL)
        return strcmp(path, system_path) == 0;
    return strcmp(dir, COMMAND_SYSTEM_DIRECTORY) == 0 ||
           strcmp(dir, COMMAND_SYSTEM_DIRECTORY "/") == 0;
}

const char *service_backup_dir(const char *dir)
{
    static struct hosted hosted;

    if (hosted_of_directory(dir, &hosted))
        return hosted.backups;
    return is_system_directory(dir) ? "/var/backups/chapterd" : NULL;
}

bool service_refuses_root(const char *dir)
{
    char path[PATH_MAX];
    struct hosted hosted;

    if (geteuid() != 0 ||
        !hosted_of_directory(realpath(dir, path) != NULL ? path : dir, &hosted))
        return false;
    command_error("%s is the directory of a hosted chapter, so nothing was changed", dir);
    command_remedy("to start the chapter: systemctl start %s", hosted.unit);
    command_remedy("to join or to restore a backup, use chapterd host add");
    return true;
}

bool service_owns(const char *dir)
{
    const struct passwd *user;
    struct stat keys;

    if (geteuid() != 0 || !is_system_directory(dir) || (user = getpwnam(SERVICE_USER)) == NULL)
        return false;
    if (stat(COMMAND_SYSTEM_DIRECTORY "/keys", &keys) == 0 && keys.st_uid != user->pw_uid)
        return false;
    return service_is_meant(NULL);
}

/* The keys decide, because root may have made a node in another user's directory. */
static bool find_owner(const char *dir, struct stat *out_found)
{
    char keys[PATH_MAX];

    return (file_path(keys, dir, "keys") == OK && stat(keys, out_found) == 0) ||
           stat(dir, out_found) == 0;
}

bool service_become_owner(const char *dir)
{
    char quoted[WORDS_QUOTED_SIZE(PATH_MAX)];
    const struct passwd *user;
    struct stat found;

    if (geteuid() != 0 || !find_owner(dir, &found) || found.st_uid == 0)
        return true;
    user = getpwuid(found.st_uid);
    if (!become(user != NULL
                    ? user
                    : &(struct passwd){ .pw_uid = found.st_uid, .pw_gid = found.st_gid }))
        return false;
    if (access(dir, X_OK) == 0)
        return true;
    command_error("the node in %s belongs to user %u, who cannot reach that directory", dir,
                  (unsigned)found.st_uid);
    command_remedy("move the directory, or give it to the user who will run the daemon: "
                   "chown -R USER: %s",
                   words_quote(quoted, sizeof quoted, dir));
    return false;
}

const char *service_unit_of(const char *dir)
{
    static struct hosted hosted;

    if (hosted_of_directory(dir, &hosted))
        return hosted.unit;
    return is_system_directory(dir) && access("/run/systemd/system", F_OK) == 0 ? "chapterd"
                                                                                : NULL;
}

int service_work(const char *dir, int (*work)(void *context), void *context)
{
    return service_work_as(SERVICE_USER, dir, work, context);
}

bool service_make_directory(const char *user_name, const char *dir)
{
    const struct passwd *user = find_user(user_name);

    return user != NULL && make_directory(dir, user);
}

int service_work_as(const char *user_name, const char *dir, int (*work)(void *context),
                    void *context)
{
    const struct passwd *user = find_user(user_name);
    pid_t child;
    int code;

    if (user == NULL || !make_directory(dir, user))
        return COMMAND_FAILED;
    (void)fflush(NULL);
    if ((child = fork()) == 0) {
        code = COMMAND_FAILED;
        if (become(user)) {
            (void)prctl(PR_SET_PDEATHSIG, SIGTERM);
            code = work(context);
        }
        (void)fflush(NULL);
        _exit(code);
    }
    code = child > 0 ? subprocess_wait(child) : -1;
    return code >= 0 ? code : COMMAND_FAILED;
}

/* --- its start ---------------------------------------------------------------------------- */

void service_print_start(bool service, const char *dir)
{
    char quoted[2 * COMMAND_PATH_SIZE];

    (void)words_quote(quoted, sizeof quoted, dir);
    command_print("Next:");
    if (service)
        command_print("  systemctl enable --now chapterd");
    else
        command_print("  chapterd run --dir %s", quoted);
}

static bool answers(const char *socket_path)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    CLEANUP(file_close) const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

    return fd >= 0 &&
           slice_copy_text(slice_of_text(socket_path), address.sun_path,
                           sizeof address.sun_path) &&
           connect(fd, (const struct sockaddr *)&address, sizeof address) == 0;
}

int service_start(const char *dir)
{
    static const char *const start[] = { "systemctl", "--quiet",    "enable",
                                         "--now",     SERVICE_UNIT, NULL };
    const int64_t deadline_ms = clock_monotonic_ms() + ANSWER_MS;
    char path[PATH_MAX];
    bool there = false;

    if (file_path(path, dir, CONTROL_SOCKET_NAME) == OK && subprocess_run(start) == 0)
        while (!(there = answers(path)) && clock_monotonic_ms() < deadline_ms)
            (void)usleep(ANSWER_PAUSE_MS * 1000);
    if (there)
        return COMMAND_OK;
    command_error("the node's directory is ready, but the service did not start");
    command_remedy("see why: journalctl -u chapterd -n 20");
    command_remedy("then start the service: systemctl enable --now chapterd");
    return COMMAND_FAILED;
}

int service_catch_up(const char *dir)
{
    char path[PATH_MAX];
    char client[PATH_MAX];

    if (file_path(path, dir, CONTROL_SOCKET_NAME) == OK) {
        const char *const wait[] = { subprocess_find_client(client),
                                     "-s",
                                     path,
                                     "wait",
                                     "--timeout",
                                     CATCH_UP_SECONDS,
                                     NULL };

        if (subprocess_run(wait) == 0)
            return COMMAND_OK;
    }
    command_error("the service is running, but the node is not in sync yet");
    command_remedy("run chapterctl status to see what is missing (the node keeps syncing in "
                   "the background)");
    return COMMAND_FAILED;
}
