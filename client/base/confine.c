/* SPDX-License-Identifier: MPL-2.0 */
/* confine.c - Restrict file access with Landlock, which denies whatever no rule allows. */
#include "client/base/confine.h"

#include <fcntl.h>
#include <linux/landlock.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "client/base/temporary.h"

/* Every access right in version 1 of Landlock. */
#define ALL_ACCESS ((LANDLOCK_ACCESS_FS_MAKE_SYM << 1) - 1)

#define READ_ACCESS (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR)
#define WORK_ACCESS                                                                            \
    (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE |                            \
     LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_REMOVE_FILE)

/* Create an empty rule set.  Return -1 if the kernel has no Landlock. */
static int make_rules(void)
{
    const struct landlock_ruleset_attr attributes = { .handled_access_fs = ALL_ACCESS };

    return (int)syscall(SYS_landlock_create_ruleset, &attributes, sizeof attributes, 0);
}

/* Allow access to a path.  A path that does not exist is skipped. */
static void allow(int rules, const char *path, uint64_t access)
{
    const int place = open(path, O_PATH | O_CLOEXEC);
    struct landlock_path_beneath_attr rule = { .allowed_access = access, .parent_fd = place };
    struct stat state;

    if (place < 0)
        return;
    if (fstat(place, &state) == 0 && !S_ISDIR(state.st_mode))
        rule.allowed_access &= ~(uint64_t)LANDLOCK_ACCESS_FS_READ_DIR;
    (void)syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    close(place);
}

/* Enforce the rule set and close its descriptor. */
static bool confine(int rules)
{
    bool confined;

    if (rules < 0)
        return false;
    confined = prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0 &&
               syscall(SYS_landlock_restrict_self, rules, 0) == 0;
    close(rules);
    return confined;
}

bool confine_files(void)
{
    return confine(make_rules());
}

bool confine_to_working_files(void)
{
    /* iconv loads its tables on demand, when an imported file needs them. */
    static const char *const read[] = { "/usr/lib", "/usr/share/zoneinfo", "/lib",
                                        "/lib64",   "/etc/ld.so.cache",    "/etc/localtime" };
    const int rules = make_rules();

    for (size_t i = 0; rules >= 0 && i < COUNT_OF(read); i++)
        allow(rules, read[i], READ_ACCESS);
    if (rules >= 0)
        allow(rules, temporary_directory(), WORK_ACCESS);
    return confine(rules);
}
