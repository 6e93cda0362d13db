/* SPDX-License-Identifier: MPL-2.0 */
/* socket.h - Find the daemon's control socket, and connect to it.
 *
 * The client library looks for the socket in chapterd_open(), and connects at the first
 * request. */
#ifndef CHAPTERD_LIBRARY_SOCKET_H
#define CHAPTERD_LIBRARY_SOCKET_H

#include <stddef.h>
#include <sys/un.h>

#define SOCKET_PATH_SIZE sizeof(((struct sockaddr_un *)NULL)->sun_path)

/* Choose the first of: given, $CHAPTERD_SOCKET, the socket of this user's daemon, and the
 * system's socket.  The caller frees the result.  Returns NULL only if memory runs out. */
char *socket_find(const char *given);
/* Connect without blocking.  Returns 0 or an errno value.  path must fit into
 * SOCKET_PATH_SIZE. */
int socket_dial(const char *path, int *out_fd);

#endif
