/* SPDX-License-Identifier: MPL-2.0 */
/* sudo.h - Hand a file that chapterctl has created to the user who ran sudo.
 *
 * Otherwise a private file would belong to root, and that user could not open or mail it. */
#ifndef CHAPTERCTL_SUDO_H
#define CHAPTERCTL_SUDO_H

/* Do nothing unless this process runs under sudo.  Return false, with errno set, on failure. */
bool sudo_give_file(int fd);

#endif
