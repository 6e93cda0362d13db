/* SPDX-License-Identifier: MPL-2.0 */
/* sudo.c - Find the user who ran sudo in the environment. */
#include "client/base/sudo.h"

#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

static bool read_id(const char *variable, unsigned long *out_id)
{
    const char *text = getenv(variable);
    char *end = NULL;

    if (text == NULL || text[0] < '0' || text[0] > '9')
        return false;
    *out_id = strtoul(text, &end, 10);
    return *end == '\0' && *out_id < UINT32_MAX;
}

bool sudo_give_file(int fd)
{
    unsigned long user;
    unsigned long group;

    if (geteuid() != 0 || !read_id("SUDO_UID", &user) || !read_id("SUDO_GID", &group))
        return true;
    return fchown(fd, (uid_t)user, (gid_t)group) == 0;
}
