/* SPDX-License-Identifier: MPL-2.0 */
/* place.h - Find the node's directory, and let only one command at a time work with its source.
 *
 * The lock is on the directory itself.  It therefore needs no write access, other users cannot
 * take it, and it ends with the process. */
#ifndef CHAPTERCTL_SOURCE_PLACE_H
#define CHAPTERCTL_SOURCE_PLACE_H

#include <limits.h>
#include <sys/stat.h>

#include "client/session/session.h"

struct place {
    int fd;            /* -1 until it is open */
    struct stat state; /* of the control socket, which belongs to the daemon's user */
    char path[PATH_MAX];
};

/* Open and lock the directory.  Return LOCKED if another command has it.  Report other
 * failures. */
enum status place_open(const struct session *session, struct place *place) MUST_CHECK;
void place_close(struct place *place);
/* Check whether the node is a system service whose timer unit cannot see this absolute path. */
bool place_hides(const struct place *place, const char *path);

#endif
