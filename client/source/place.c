/* SPDX-License-Identifier: MPL-2.0 */
/* place.c - Derive the node's directory from its control socket. */
#include "client/source/place.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "client/output/report.h"

#define SERVICE_DIRECTORIES "/var/lib/chapterd" /* those of hosted chapters begin alike */

enum status place_open(const struct session *session, struct place *place)
{
    if (realpath(session_socket(session), place->path) != NULL) {
        strrchr(place->path, '/')[1] = '\0';
        place->fd = open(place->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    }
    if (place->fd >= 0 && stat(session_socket(session), &place->state) == 0 &&
        flock(place->fd, LOCK_EX | LOCK_NB) == 0)
        return OK;
    if (errno == EWOULDBLOCK)
        return LOCKED;
    report_error(session_options(session), "run the command as root or as the daemon's user",
                 "cannot lock the node's directory: %s", strerror(errno));
    return IO;
}

void place_close(struct place *place)
{
    if (place->fd >= 0)
        (void)close(place->fd);
    place->fd = -1;
}

static bool begins(const char *path, const char *prefix)
{
    return slice_begins(slice_of_text(path), slice_of_text(prefix));
}

bool place_hides(const struct place *place, const char *path)
{
    /* See chapterd-source.service. */
    static const char *const hidden[] = { "/home/", "/root/",    "/run/user/",
                                          "/tmp/",  "/var/tmp/", "/var/backups/chapterd/" };
    char target[PATH_MAX];

    if (!begins(place->path, SERVICE_DIRECTORIES))
        return false;
    if (realpath(path, target) == NULL)
        target[0] = '\0';
    for (size_t i = 0; i < COUNT_OF(hidden); i++)
        if (begins(path, hidden[i]) || begins(target, hidden[i]))
            return true;
    return false;
}
