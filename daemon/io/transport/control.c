/* SPDX-License-Identifier: MPL-2.0 */
/* control.c - Bind the control socket, which file permissions protect. */
#include "daemon/io/transport/control.h"

#include "daemon/io/transport/socket.h"
#include "daemon/io/transport/state.h"
#include "daemon/io/transport/status.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

/* libzmq deletes any file at the path, so allow only a socket, such as one that a dead daemon
 * left. */
static enum status check_path(const char *path)
{
    struct stat found;

    if (strlen(path) >= sizeof((struct sockaddr_un *)NULL)->sun_path)
        return TOO_LARGE;
    if (path[0] == '\0' || path[0] == '@' || path[0] == '*') /* special to libzmq */
        return INVALID;
    if (lstat(path, &found) != 0)
        return errno == ENOENT ? OK : status_of_zmq(errno);
    return S_ISSOCK(found.st_mode) ? OK : EXISTS;
}

enum status control_open(struct transport *transport, const char *path)
{
    const struct socket_option options[] = {
        { ZMQ_LINGER, LINGER_MS },
        { ZMQ_BACKLOG, BACKLOG },
        /* Double the limit, because libzmq tells a queue's writer about consumed messages only
         * after each half of it. */
        { ZMQ_SNDHWM, 2 * CONTROL_REQUESTS_MAX + 1 },
        { ZMQ_RCVHWM, CONTROL_REQUESTS_MAX },
        /* No limit, because an overloaded machine can hold up either side for any time. The
         * kernel reports a local client that has gone. */
        { ZMQ_HANDSHAKE_IVL, 0 },
        { ZMQ_ROUTER_MANDATORY, 1 },
        { ZMQ_ROUTER_HANDOVER, 0 },
    };
    char endpoint[sizeof "ipc://" + sizeof((struct sockaddr_un *)NULL)->sun_path] = "ipc://";
    enum status status;
    mode_t mask;
    int error;

    if ((status = check_path(path)) != OK)
        return status;
    memcpy(endpoint + strlen(endpoint), path, strlen(path) + 1);
    transport->control =
        socket_open(transport, ZMQ_ROUTER, options, sizeof options / sizeof options[0]);
    if (transport->control == NULL || !socket_limit(transport->control, CONTROL_SIZE_MAX))
        return status_of_zmq(errno);
    mask = umask(0117); /* create it with mode 0660 from the start */
    error = socket_bind(transport->control, endpoint) == 0 ? 0 : errno;
    umask(mask);
    if (error != 0)
        return status_of_zmq(error);
    return (transport->control_path = strdup(path)) != NULL ? OK : NO_MEMORY;
}

/* libzmq leaves the socket's file behind. */
void control_close(struct transport *transport)
{
    socket_close(&transport->control, LINGER_MS);
    if (transport->control_path != NULL)
        unlink(transport->control_path);
    free(transport->control_path);
    transport->control_path = NULL;
}
