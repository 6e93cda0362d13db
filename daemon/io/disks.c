/* SPDX-License-Identifier: MPL-2.0 */
/* disks.c - Follow partitions, LVM, encryption, RAID and btrfs down to the disks. */
#include "daemon/io/disks.h"

#include "daemon/io/file.h"
#include "proto/record.h"

#include <fcntl.h>
#include <glob.h>
#include <linux/btrfs.h>
#include <linux/magic.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>

#define DISKS_MAX 64
#define CIFS_TYPE 0xff534d42 /* older kernel headers lack these two */
#define SMB2_TYPE 0xfe534d42

struct disks {
    size_t count;
    ino_t of[DISKS_MAX]; /* their directories in sysfs */
};

/* Return false if a part leads to no hardware, as a loop device, an overlay or FUSE does. */
static bool add_disks(struct disks *disks, const char *dir)
{
    CLEANUP(globfree) glob_t parts = { 0 };
    char path[PATH_MAX];
    struct stat disk;

    if (file_exists(dir, "partition"))
        return file_path(path, dir, "..") == OK && add_disks(disks, path);
    if (file_exists(dir, "device") && stat(dir, &disk) == 0 && disks->count < DISKS_MAX) {
        disks->of[disks->count++] = disk.st_ino;
        return true;
    }
    if (file_path(path, dir, file_exists(dir, "slaves") ? "slaves/*" : "devices/*") != OK ||
        glob(path, 0, NULL, &parts) != 0)
        return false;
    for (size_t i = 0; i < parts.gl_pathc; i++)
        if (!add_disks(disks, parts.gl_pathv[i]))
            return false;
    return true;
}

static bool is_share(uint32_t type)
{
    return type == NFS_SUPER_MAGIC || type == CIFS_TYPE || type == SMB2_TYPE;
}

enum backup_place disks_compare(const struct file_system *backup,
                                const struct file_system *store)
{
    struct disks there = { 0 }, here = { 0 };

    /* A file in memory is lost even sooner than the disk. */
    if (backup->device == store->device || backup->type == TMPFS_MAGIC ||
        backup->type == RAMFS_MAGIC)
        return PLACE_SAME_DISK;
    if (is_share(backup->type))
        return is_share(store->type) ? PLACE_UNKNOWN : PLACE_ELSEWHERE;
    if (!add_disks(&there, backup->sysfs) || !add_disks(&here, store->sysfs))
        return PLACE_UNKNOWN;
    for (size_t i = 0; i < there.count; i++)
        for (size_t k = 0; k < here.count; k++)
            if (there.of[i] == here.of[k])
                return PLACE_SAME_DISK;
    return PLACE_ELSEWHERE;
}

static bool describe(int fd, struct file_system *out)
{
    struct btrfs_ioctl_fs_info_args btrfs = { 0 };
    struct statfs system;
    struct stat file;

    if (fstat(fd, &file) != 0 || fstatfs(fd, &system) != 0)
        return false;
    *out = (struct file_system){ .type = (uint32_t)system.f_type, .device = file.st_dev };
    /* Each btrfs subvolume has a device number of its own, which sysfs does not list. */
    if (out->type == BTRFS_SUPER_MAGIC && ioctl(fd, BTRFS_IOC_FS_INFO, &btrfs) == 0) {
        char uuid[UUID_TEXT_SIZE];

        uuid_format(btrfs.fsid, uuid);
        (void)snprintf(out->sysfs, sizeof out->sysfs, "/sys/fs/btrfs/%s", uuid);
    } else {
        (void)snprintf(out->sysfs, sizeof out->sysfs, "/sys/dev/block/%u:%u",
                       major(file.st_dev), minor(file.st_dev));
    }
    return true;
}

enum backup_place disks_place_of(int fd, const char *dir)
{
    char path[PATH_MAX];
    CLEANUP(file_close)
    const int db = file_path(path, dir, "db") == OK ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    struct file_system backup, store;

    return describe(fd, &backup) && describe(db, &store) ? disks_compare(&backup, &store)
                                                         : PLACE_UNKNOWN;
}
