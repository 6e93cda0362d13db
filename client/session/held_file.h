/* SPDX-License-Identifier: MPL-2.0 */
/* held_file.h - Copy a backup that this node holds for another one.
 *
 * `chapters backup` and the web UI's download call this.  The file comes through the control
 * socket, and stays encrypted. */
#ifndef CHAPTERCTL_HELD_FILE_H
#define CHAPTERCTL_HELD_FILE_H

#include "client/session/session.h"

/* Write the whole file to fd, which must be a regular file.  args are those of "held.get", and
 * *out_file is its reply.  If a newer file arrives meanwhile, start again.  Report a failure,
 * in which `path` names fd. */
enum exit_code held_file_copy(struct session *session, json_t *args, int fd, const char *path,
                              json_t **out_file) MUST_CHECK;

#endif
