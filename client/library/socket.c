/* SPDX-License-Identifier: MPL-2.0 */
/* socket.c - Find the path of the control socket, and connect to it. */
#include "client/library/socket.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "chapterd/control.h"

static const char *variable(const char *name)
{
    const char *value = getenv(name);

    return value == NULL || value[0] == '\0' ? NULL : value;
}

/* Return the socket of a daemon that runs as this user, or NULL if there is none. */
static char *find_own_socket(void)
{
    const char *state = variable("XDG_STATE_HOME");
    const char *home = variable("HOME");
    char *path = NULL;
    int printed = -1;

    if (state != NULL)
        printed = asprintf(&path, "%s/chapterd/" CONTROL_SOCKET_NAME, state);
    else if (home != NULL)
        printed = asprintf(&path, "%s/.local/state/chapterd/" CONTROL_SOCKET_NAME, home);
    if (printed < 0)
        return NULL;
    if (access(path, F_OK) == 0)
        return path;
    free(path);
    return NULL;
}

char *socket_find(const char *given)
{
    char *own;

    if (given == NULL)
        given = variable("CHAPTERD_SOCKET");
    if (given != NULL)
        return strdup(given);
    own = find_own_socket();
    return own != NULL ? own : strdup("/run/chapterd/" CONTROL_SOCKET_NAME);
}

int socket_dial(const char *path, int *out_fd)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    int error;

    if (fd < 0)
        return errno;
    memcpy(address.sun_path, path, strlen(path) + 1);
    if (connect(fd, (const struct sockaddr *)&address, sizeof address) == 0) {
        *out_fd = fd;
        return 0;
    }
    error = errno;
    (void)close(fd);
    return error;
}
