/* SPDX-License-Identifier: MPL-2.0 */
/* full.h - Name the reasons why the store cannot be written, each with a message and a remedy.
 *
 * The store picks a cause when a write fails. The log, command errors, alarms and startup
 * errors all take their wording from this table. */
#ifndef CHAPTERD_FULL_H
#define CHAPTERD_FULL_H

#include "chapterd/limits.h"
#include "chapterd/status.h"

#define FULL_RESCUE_REMEDY                                                                     \
    "chapterctl backup FILE   (now, while the daemon still has everything. Then stop it, "     \
    "move its directory DIR aside, and run chapterd restore FILE --dir DIR --identity - with " \
    "the key. "                                                                                \
    "Copy back any chapterd.conf.)"

/* X(cause, message, remedy) */
#define FULL_TABLE(X)                                                                          \
    X(FULL_STORE, "the store is full (it has reached store_size)",                             \
      "raise store_size and restart the daemon, or " STORE_SPACE_REMEDY)                       \
    X(FULL_DISK, "the store's disk is full", "free space on the disk")                         \
    X(FULL_QUOTA, "the daemon's user has used up its disk quota",                              \
      "raise the quota, or delete other files of that user")                                   \
    X(FULL_FILE, "the store has reached the daemon's file size limit",                         \
      "raise the limit (ulimit -f, or LimitFSIZE= in the service) and restart the daemon")     \
    X(FULL_READ_ONLY,                                                                          \
      "the store's file system has become read-only, possibly after a disk error",             \
      "run dmesg to see why, back up to another disk, then repair the file system and mount "  \
      "it read-write")                                                                         \
    X(FULL_DELETED, "the database file db/data.mdb was deleted, moved or replaced",            \
      FULL_RESCUE_REMEDY)                                                                      \
    X(FULL_DAMAGED, "part of the store is damaged",                                            \
      "run dmesg to check the disk, then restore a backup from before the damage, as "         \
      "/usr/share/doc/chapterd/daemon/doc/recovery.md explains")

#define FULL_ENUM(cause, what, remedy) cause,
enum full_cause { FULL_TABLE(FULL_ENUM) };
#undef FULL_ENUM

const char *full_text(enum full_cause cause);
const char *full_remedy(enum full_cause cause);
/* Return the cause for the errno of a failed write. 0 means that the store reached
 * store_size. */
enum full_cause full_of_errno(int error);
/* Find the cause by inspecting the file system and this process's limits. Return FULL_QUOTA if
 * neither explains the failure. */
enum full_cause full_look(const char *dir);

#endif
