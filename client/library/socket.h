/* SPDX-License-Identifier: MPL-2.0 */
/* socket.h - Find the daemon's control socket, and test whether a daemon listens there.
 *
 * The client library looks for the socket in chapterd_open(), and tests it before each new
 * connection. */
#ifndef CHAPTERD_LIBRARY_SOCKET_H
#define CHAPTERD_LIBRARY_SOCKET_H

#include <stddef.h>
#include <sys/un.h>

#define SOCKET_PATH_SIZE sizeof(((struct sockaddr_un *)NULL)->sun_path)

/* Choose the first of: given, $CHAPTERD_SOCKET, the socket of this user's daemon, and the
 * system's socket.  The caller frees the result.  Returns NULL only if memory runs out. */
char *socket_find(const char *given);
/* Try to connect.  Returns 0 or an errno value.  path must fit into SOCKET_PATH_SIZE. */
int socket_try(const char *path);

#endif
