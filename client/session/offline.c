/* SPDX-License-Identifier: MPL-2.0 */
/* offline.c - Derive the node's directory from its socket, and let chapterd examine it. */
#include "client/session/offline.h"

#include <libgen.h>
#include <limits.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "chapterd/control.h"
#include "client/base/install_paths.h"

#define SYSTEM_SOCKET "/run/chapterd/" CONTROL_SOCKET_NAME
#define SYSTEM_DIRECTORY "/var/lib/chapterd"

json_t *offline_examine(const char *socket_path, const char *file)
{
    char path[PATH_MAX];
    const char *arguments[8] = { "chapterd", "check-config", "--json" };
    const bool is_default = strcmp(socket_path, SYSTEM_SOCKET) == 0;
    size_t count = 3;
    json_t *result = NULL;

    (void)snprintf(path, sizeof path, "%s", socket_path);
    if (file == NULL && strcmp(basename(path), CONTROL_SOCKET_NAME) != 0)
        return NULL;
    /* Without a system service, chapterd knows this user's default directory. */
    if (!is_default || access(SYSTEM_DIRECTORY, F_OK) == 0) {
        arguments[count++] = "--dir";
        arguments[count++] = is_default ? SYSTEM_DIRECTORY : dirname(path);
    }
    arguments[count++] = "--";
    arguments[count] = file;
    const int output = memfd_create("result", MFD_CLOEXEC);

    if (output >= 0 && install_paths_run(arguments, (int[]){ -1, output, output, -1 }, NULL) &&
        lseek(output, 0, SEEK_SET) == 0)
        result = json_loadfd(output, JSON_DISABLE_EOF_CHECK, NULL);
    (void)close(output);
    return result;
}
