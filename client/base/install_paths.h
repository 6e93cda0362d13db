/* SPDX-License-Identifier: MPL-2.0 */
/* install_paths.h - Find files and programs relative to the running program.
 *
 * The web UI's files have the same relative paths in a build tree and in an installation.
 * web/files.c uses this module to locate them at startup. */
#ifndef CHAPTERCTL_INSTALL_PATHS_H
#define CHAPTERCTL_INSTALL_PATHS_H

#include <stdbool.h>
#include <stddef.h>

/* Turn a path relative to the program's directory, such as "../share", into a full path.
 * Return false if the program's location is unknown or the result does not fit. */
bool install_paths_resolve(const char *place, char *out, size_t out_size);
/* Run the program at the relative path arguments[0], and wait for it.  It gets files[N] as its
 * descriptor N, unless that is -1.  Return false if it cannot be started. */
bool install_paths_run(const char *const *arguments, const int files[4], int *out_status);

#endif
