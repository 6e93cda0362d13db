/* SPDX-License-Identifier: MPL-2.0 */
/* install_paths.c - Find installed files relative to /proc/self/exe. */
#include "client/base/install_paths.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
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
