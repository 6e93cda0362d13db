/* SPDX-License-Identifier: MPL-2.0 */
/* lock.h - Hold the daemon's import lock from reading the members until the last change.
 *
 * The lock belongs to a connection of its own, so it ends even if the importer is killed. */
#ifndef CHAPTERCTL_LOCK_H
#define CHAPTERCTL_LOCK_H

#include "client/session/session.h"

/* A zeroed struct holds nothing. */
struct lock {
    struct session *session;
    uint64_t plan; /* for "members.apply"; 0 while the lock is not held */
};

/* Wait until no other import runs, and begin a new plan.  Report any failure. */
enum exit_code lock_take(struct lock *lock, const struct options *options) MUST_CHECK;
void lock_done(struct lock *lock);

#endif
