/* SPDX-License-Identifier: MPL-2.0 */
/* temporary.h - Create, write and read anonymous temporary files.
 *
 * Import, export and web uploads use them for data that is too large for memory.  A file
 * disappears when it is closed, however the program ends.  The files may hold personal data, so
 * only the current user can read them. */
#ifndef CHAPTERCTL_TEMPORARY_H
#define CHAPTERCTL_TEMPORARY_H

#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"

/* Return $TMPDIR, or /var/tmp if it is not set. */
const char *temporary_directory(void);
/* Create a file, which the caller closes.  The functions here can fail with NO_SPACE or IO, and
 * set errno. */
enum status temporary_open(int *out_fd) MUST_CHECK;
enum status temporary_write(int fd, const void *data, size_t size, uint64_t offset) MUST_CHECK;
/* Read bytes that were written earlier. */
enum status temporary_read(int fd, void *out_data, size_t size, uint64_t offset) MUST_CHECK;

#endif
