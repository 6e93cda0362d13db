/* SPDX-License-Identifier: MPL-2.0 */
/* new_file.h - Create an output file without overwriting an existing one.
 *
 * `chapters backup`, `counts certificate`, `feeds export` and `report` open their output files
 * with this. */
#ifndef CHAPTERCTL_NEW_FILE_H
#define CHAPTERCTL_NEW_FILE_H

#include <stdio.h>
#include <sys/types.h>

#include "client/base/options.h"

/* Create a file and open it for writing.  Under sudo, it belongs to the user who ran sudo.  If
 * it exists or cannot be created, report an error and return NULL. */
FILE *new_file_open(const struct options *options, const char *path, mode_t mode);

#endif
