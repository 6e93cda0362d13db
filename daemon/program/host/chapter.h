/* SPDX-License-Identifier: MPL-2.0 */
/* chapter.h - Derive a hosted chapter's user, units and paths from its name.
 *
 * The `chapterd host` commands share this module.  The units in package/host/ use the same
 * names.  There is no list of chapters to keep up to date: a chapter is hosted if its directory
 * exists.  A name has no dot, so names with a suffix belong to no chapter. */
#ifndef CHAPTERD_PROGRAM_HOST_CHAPTER_H
#define CHAPTERD_PROGRAM_HOST_CHAPTER_H

#include "chapterd/limits.h"

#include <stdbool.h>

#define HOSTED_NODES "/var/lib/chapterd-host"
#define HOSTED_BACKUPS "/var/backups/chapterd-host"
#define HOSTED_LEAVING ".leaving"
#define HOSTED_TEXT_SIZE 80

struct hosted {
    char name[CODE_SIZE];
    char user[HOSTED_TEXT_SIZE];
    char unit[HOSTED_TEXT_SIZE]; /* the daemon's; the other units start and stop with it */
    char dir[HOSTED_TEXT_SIZE];
    char leaving[HOSTED_TEXT_SIZE]; /* the path of `dir` during a removal */
    char receipt[HOSTED_TEXT_SIZE]; /* has a hash of the token or backup that filled `dir` */
    char backups[HOSTED_TEXT_SIZE];
    char control_socket[HOSTED_TEXT_SIZE];
    char web_socket[HOSTED_TEXT_SIZE];
};

/* Return false unless `name` can be part of the names of a user, a unit and a host. */
bool hosted_init(const char *name, struct hosted *out_chapter);
/* Return false unless `dir` is the path of a hosted chapter's directory. */
bool hosted_of_directory(const char *dir, struct hosted *out_chapter);
/* Check whether `dir` has this file.  A file counts as present if the disk cannot tell. */
bool hosted_has(const char *dir, const char *name);
/* Check whether the join or the restore in the chapter's directory has finished. */
bool hosted_is_complete(const struct hosted *chapter);

/* The following functions print an error if they return false. */

bool hosted_need_root(void);
/* Look up a chapter that is hosted here, including one that is joining or leaving. */
bool hosted_find(const char *name, struct hosted *out_chapter);
/* Keep other commands from adding or removing this chapter until *out_fd is closed. */
bool hosted_lock(const struct hosted *chapter, int *out_fd);
/* Create a directory for root, unless it exists. */
bool hosted_make_directory(const char *path, unsigned mode);
/* Report that the action on `path` has failed with errno.  Always returns false. */
bool hosted_cannot(const char *action, const char *path);

#endif
