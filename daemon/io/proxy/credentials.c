/* SPDX-License-Identifier: MPL-2.0 */
/* credentials.c - Locate and write the file with a proxy's user name and password. */
#include "daemon/io/proxy/credentials.h"

#include "daemon/io/file.h"

#include <sodium.h>
#include <stdio.h>

enum status proxy_credentials_write(const char *path,
                                    const struct proxy_credentials *credentials)
{
    char line[2 * PROXY_SECRET_SIZE + 1];
    enum status status;

    (void)snprintf(line, sizeof line, "%s:%s\n", credentials->user, credentials->password);
    status = file_write_safely(path, 0600, slice_of_text(line));
    sodium_memzero(line, sizeof line);
    return status;
}

void proxy_credentials_path(const char *dir, const char *setting, char out_path[PATH_MAX])
{
    if (setting[0] == '\0' || setting[0] == '/' || file_path(out_path, dir, setting) != OK)
        (void)snprintf(out_path, PATH_MAX, "%s", setting);
}
