/* SPDX-License-Identifier: MPL-2.0 */
/* restore.h - Recreate a node's directory from a backup.
 *
 * `chapterd restore` and `chapterd host add` call these functions.  Each prints its errors and
 * returns an exit code. */
#ifndef CHAPTERD_PROGRAM_RESTORE_H
#define CHAPTERD_PROGRAM_RESTORE_H

#include "daemon/io/backup.h"

struct restore {
    const char *dir;
    const char *file;
    const char *identity; /* the key file, "-" for standard input, or NULL */
    struct backup backup; /* opened in advance, because the service's user may not be able to */
};

/* Check and open `file`.  Read `identity` only if the file is encrypted. */
int restore_open(struct restore *restore);
void restore_close(struct restore *restore);
/* Create the keys and the store in `dir`.  `context` is an open struct restore. */
int restore_fill_directory(void *context);

#endif
