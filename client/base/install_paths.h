/* SPDX-License-Identifier: MPL-2.0 */
/* install_paths.h - the program's own files stand beside it, in a build as where it is installed. */
#ifndef CHAPTERCTL_INSTALL_PATHS_H
#define CHAPTERCTL_INSTALL_PATHS_H

#include <stdbool.h>
#include <stddef.h>

/* place: from the program's directory on, such as "../share/locale".  False if that is not
 * known, or does not fit. */
bool install_paths_resolve(const char *place, char *out, size_t out_size);

#endif
