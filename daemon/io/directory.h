/* SPDX-License-Identifier: MPL-2.0 */
/* directory.h - Lock a node's data directory, so that only one process uses it at a time.
 *
 * The daemon holds the lock while it runs. So do the commands that change a directory, such as
 * init, join and restore. */
#ifndef CHAPTERD_DIRECTORY_H
#define CHAPTERD_DIRECTORY_H

#include "chapterd/status.h"

/* Lock DIR/lock with flock() and write this process's id into it. Return LOCKED if another
 * process holds the lock. *out_pid is then that process's id, or 0 if it has not written its id
 * yet. */
enum status directory_lock(const char *dir, int *out_fd, long *out_pid) MUST_CHECK;
void directory_unlock(int *fd);
/* Return the id of the process that holds the lock, or 0. */
long directory_holder(const char *dir);

#endif
