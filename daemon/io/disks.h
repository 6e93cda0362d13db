/* SPDX-License-Identifier: MPL-2.0 */
/* disks.h - Find out whether a backup would outlive the disk that holds the node's store.
 *
 * Two file systems can share a disk, so this module follows each one down to its disks in
 * sysfs.  It can wait for a network share, so the event loop must not call it. */
#ifndef CHAPTERD_DISKS_H
#define CHAPTERD_DISKS_H

#include <stdint.h>

/* The numbers are stored. */
enum backup_place { PLACE_UNKNOWN, PLACE_SAME_DISK, PLACE_ELSEWHERE, PLACE_DOWNLOADED };

struct file_system {
    uint32_t type; /* as statfs() reports it */
    uint64_t device;
    char sysfs[128]; /* the directory that describes its block devices, if it has any */
};

/* Compare the file system of a backup with that of the store. */
enum backup_place disks_compare(const struct file_system *backup,
                                const struct file_system *store);
/* Do the same for an open file and a node's directory. */
enum backup_place disks_place_of(int fd, const char *dir);

#endif
