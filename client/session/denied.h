/* SPDX-License-Identifier: MPL-2.0 */
/* denied.h - Explain how to get access to the daemon's control socket.
 *
 * session.c calls this when file permissions prevent the user from connecting to the daemon. */
#ifndef CHAPTERCTL_DENIED_H
#define CHAPTERCTL_DENIED_H

#include <stddef.h>
#include <sys/un.h>

#define SOCKET_PATH_SIZE sizeof(((struct sockaddr_un *)NULL)->sun_path)

/* Write a remedy that suggests sudo or joining the socket's group.  If the group cannot enter
 * the socket's directory, the remedy includes the chmod command for that. */
void denied_remedy(const char *socket_path, char *out, size_t out_size);

#endif
