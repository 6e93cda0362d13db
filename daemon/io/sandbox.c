/* SPDX-License-Identifier: MPL-2.0 */
/* sandbox.c - Restrict file access with Landlock.
 *
 * The daemon may change its data directory, write backups and read the system's directories. It
 * may not execute programs. sandbox_calls.c restricts the system calls. */
#include "daemon/io/sandbox.h"

#include "chapterd/status.h"
#include "daemon/io/sandbox_calls.h"

#include <dirent.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <linux/landlock.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Older kernel headers lack these flags. */
#ifndef LANDLOCK_ACCESS_FS_REFER
#define LANDLOCK_ACCESS_FS_REFER (1ULL << 13)
#endif
#ifndef LANDLOCK_ACCESS_FS_TRUNCATE
#define LANDLOCK_ACCESS_FS_TRUNCATE (1ULL << 14)
#endif
#define VERSION_REFER 2 /* older versions forbid renames between directories */
#define VERSION_TRUNCATE 3

#define READS (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR)
#define FILES                                                                                  \
    (LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_TRUNCATE |                             \
     LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_REMOVE_FILE)
#define CHANGES                                                                                \
    (FILES | LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_REMOVE_DIR |                     \
     LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_REFER)
#define NEVER                                                                                  \
    (LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_MAKE_CHAR |                               \
     LANDLOCK_ACCESS_FS_MAKE_BLOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO |                            \
     LANDLOCK_ACCESS_FS_MAKE_SYM)
#define ON_FILES                                                                               \
    (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_TRUNCATE)

/* To resolve host names, the C library reads resolv.conf, nsswitch.conf and its own modules. */
static const char *const system_places[] = {
    "/bin", "/boot", "/dev", "/etc", "/lib",  "/lib32", "/lib64",
    "/nix", "/proc", "/run", "/sys", "/sbin", "/usr",   "/var/run",
};

/* These may be links that lead elsewhere, as resolv.conf does on WSL. */
static const char *const resolver_files[] = {
    "/etc/gai.conf", "/etc/host.conf", "/etc/hosts", "/etc/nsswitch.conf", "/etc/resolv.conf",
};

struct ruleset {
    int fd;
    uint64_t handled;
};

static void close_ruleset(const struct ruleset *ruleset)
{
    if (ruleset->fd >= 0)
        close(ruleset->fd);
}

static bool ruleset_open(struct ruleset *out)
{
    const long version =
        syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
    struct landlock_ruleset_attr attributes = { .handled_access_fs = READS | CHANGES | NEVER };

    if (version < VERSION_REFER)
        return false;
    if (version < VERSION_TRUNCATE)
        attributes.handled_access_fs &= ~(uint64_t)LANDLOCK_ACCESS_FS_TRUNCATE;
    out->handled = attributes.handled_access_fs;
    out->fd = (int)syscall(SYS_landlock_create_ruleset, &attributes,
                           sizeof attributes.handled_access_fs, 0);
    return out->fd >= 0;
}

/* A path that is missing needs no rule. */
static void allow(const struct ruleset *ruleset, const char *path, uint64_t access)
{
    struct landlock_path_beneath_attr rule = { .allowed_access = access & ruleset->handled };

    rule.parent_fd = open(path, O_PATH | O_CLOEXEC);
    if (rule.parent_fd < 0)
        return;
    (void)syscall(SYS_landlock_add_rule, ruleset->fd, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    close(rule.parent_fd);
}

static bool is_systems(const char *path)
{
    for (size_t i = 0; i < COUNT_OF(system_places); i++)
        if (strcmp(path, system_places[i]) == 0)
            return true;
    return false;
}

/* Allow writes outside the system's directories, because a backup may go to any disk. */
static void allow_all_but_systems(const struct ruleset *ruleset)
{
    DIR *root = opendir("/");
    const struct dirent *entry;
    char path[sizeof entry->d_name + 1];

    if (root == NULL)
        return;
    while ((entry = readdir(root)) != NULL) {
        (void)snprintf(path, sizeof path, "/%s", entry->d_name);
        if (entry->d_type != DT_REG && entry->d_name[0] != '.' && !is_systems(path))
            allow(ruleset, path, READS | FILES);
    }
    (void)closedir(root);
}

/* A rule does not cover a disk that is mounted later at its path or above it. So also allow the
 * top directory, such as /mnt for /mnt/disk/backups. */
static void allow_backups(const struct ruleset *ruleset, const char *path)
{
    char top[PATH_MAX];

    (void)snprintf(top, sizeof top, "%.*s", 1 + (int)strcspn(path + 1, "/"), path);
    if (!is_systems(top) && top[1] != '\0')
        allow(ruleset, top, READS | FILES);
    allow(ruleset, path, READS | FILES);
}

/* Landlock judges where a link leads. Allow the target's whole directory, because a network
 * manager replaces the file with a new one, but never the root directory. */
static void allow_target(const struct ruleset *ruleset, const char *link)
{
    char target[PATH_MAX];

    if (realpath(link, target) != NULL)
        allow(ruleset, strrchr(target, '/') == target ? target : dirname(target),
              LANDLOCK_ACCESS_FS_READ_FILE);
}

static bool limit_files(const struct sandbox_places *places)
{
    CLEANUP(close_ruleset) struct ruleset ruleset = { -1, 0 };
    char config[PATH_MAX];

    if (!ruleset_open(&ruleset))
        return false;
    for (size_t i = 0; i < COUNT_OF(system_places); i++)
        allow(&ruleset, system_places[i], READS);
    for (size_t i = 0; i < COUNT_OF(resolver_files); i++)
        allow_target(&ruleset, resolver_files[i]);
    allow(&ruleset, "/dev/null", ON_FILES);
    allow(&ruleset, places->dir, READS | CHANGES);
    allow(&ruleset, "/run/media", READS | FILES); /* where desktops mount USB sticks */
    if (places->backup_dir[0] != '\0')
        allow_backups(&ruleset, places->backup_dir);
    else
        allow_all_but_systems(&ruleset);
    /* Allow the file's whole directory, because an editor may replace the file with a new
     * one. */
    if (snprintf(config, sizeof config, "%s", places->config) < (int)sizeof config)
        allow(&ruleset, dirname(config), LANDLOCK_ACCESS_FS_READ_FILE);
    if (places->proxy_credentials != NULL)
        allow_target(&ruleset, places->proxy_credentials);
    return syscall(SYS_landlock_restrict_self, ruleset.fd, 0) == 0;
}

void sandbox_enter(const struct sandbox_places *places, struct sandbox *out_sandbox)
{
    memset(out_sandbox, 0, sizeof *out_sandbox);
    /* Both Landlock and seccomp require this. It keeps a new program from regaining
     * privileges. */
    if (prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0)
        return;
    out_sandbox->files = limit_files(places);
    out_sandbox->system_calls = sandbox_limit_calls();
}

const char *sandbox_text(const struct sandbox *sandbox)
{
    if (sandbox->system_calls)
        return sandbox->files ? "seccomp, landlock" : "seccomp";
    return sandbox->files ? "landlock" : "none";
}
