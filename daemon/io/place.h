/* SPDX-License-Identifier: MPL-2.0 */
/* place.h - Check the permissions of a node's files and the free space on their disk.
 *
 * The `doctor` command (control/diagnosis/doctor.c) runs these checks. */
#ifndef CHAPTERD_PLACE_H
#define CHAPTERD_PLACE_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

enum place_fault {
    PLACE_FINE,
    PLACE_OPEN,   /* users other than the owner can read or write it */
    PLACE_FOREIGN /* another user owns it, so the next start may be denied access */
};

/* Check DIR/name and the files directly in it. Return the first fault, with its path in
 * out_path. */
enum place_fault place_look(const char *dir, const char *name, char out_path[PATH_MAX]);
/* Check whether other users can create or delete files in DIR. */
bool place_others_write(const char *dir);
/* Return the bytes available to this user on the disk of DIR, or UINT64_MAX if that is
 * unknown. */
uint64_t place_free_bytes(const char *dir);

#endif
