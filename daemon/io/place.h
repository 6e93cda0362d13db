/* SPDX-License-Identifier: MPL-2.0 */
/* place.h - Check a node's files for permissions and links, and their disk for free space.
 *
 * The `doctor` command (control/diagnosis/doctor.c) runs these checks.  The store checks for
 * links when it is opened and compacted. */
#ifndef CHAPTERD_PLACE_H
#define CHAPTERD_PLACE_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

enum place_fault {
    PLACE_FINE,
    PLACE_OPEN,   /* users other than the owner can read or write it */
    PLACE_LINK,   /* it is a symbolic link; place_look() accepts that */
    PLACE_FOREIGN /* another user owns it, so the next start may be denied access */
};

/* Check DIR/name and the files directly in it. Return the first fault, with its path in
 * out_path. */
enum place_fault place_look(const char *dir, const char *name, char out_path[PATH_MAX]);
/* Find a symbolic link among the files that an erasure replaces, or their directories.  The
 * erasure would replace the link, and leave the person in the file that it leads to. */
bool place_find_link(const char *dir, char out_path[PATH_MAX]);
/* Check whether other users can create or delete files in DIR. */
bool place_others_write(const char *dir);
/* Return the bytes available to this user on the disk of DIR, or UINT64_MAX if that is
 * unknown. */
uint64_t place_free_bytes(const char *dir);

#endif
