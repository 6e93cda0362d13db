/* SPDX-License-Identifier: MPL-2.0 */
/* disks_test.c - Compare file systems on a made-up machine, whose sysfs is a directory. */
#include "daemon/io/disks.h"
#include "tests/store/store_fixture.h"

#include <linux/magic.h>

/* A name with "->" is a link.  LVM in LUKS is on sda2, and the RAID is on sda1 and sdb1. */
static const char *const sysfs[] = {
    "sda",
    "sda/device",
    "sda/slaves",
    "sda/sda1",
    "sda/sda1/partition",
    "sda/sda2",
    "sda/sda2/partition",
    "sdb",
    "sdb/device",
    "sdb/sdb1",
    "sdb/sdb1/partition",
    "luks",
    "luks/slaves",
    "luks/slaves/sda2->../../sda/sda2",
    "lvm",
    "lvm/slaves",
    "lvm/slaves/luks->../../luks",
    "raid",
    "raid/slaves",
    "raid/slaves/sdb1->../../sdb/sdb1",
    "raid/slaves/sda1->../../sda/sda1",
    "btrfs",
    "btrfs/devices",
    "btrfs/devices/luks->../../luks",
    "loop",
    "loop/slaves",
    "loop/loop0p1",
    "loop/loop0p1/partition",
    "sda1->sda/sda1",
    "sdb1->sdb/sdb1",
};

struct mount {
    uint32_t type;
    const char *name;
};

static void make_sysfs(const char *dir)
{
    for (size_t i = 0; i < sizeof sysfs / sizeof sysfs[0]; i++) {
        char path[256];
        char *arrow;

        (void)snprintf(path, sizeof path, "%s/%s", dir, sysfs[i]);
        if ((arrow = strstr(path, "->")) != NULL)
            *arrow = '\0';
        assert_int_equal(arrow != NULL ? symlink(arrow + 2, path) : mkdir(path, 0700), 0);
    }
}

static struct file_system mounted(const char *dir, struct mount mount, uint64_t device)
{
    struct file_system system = { .type = mount.type, .device = device };

    assert_true(snprintf(system.sysfs, sizeof system.sysfs, "%s/%s", dir, mount.name) <
                (int)sizeof system.sysfs);
    return system;
}

static void test_only_another_disk_is_elsewhere(void **state)
{
    const uint32_t ext = EXT4_SUPER_MAGIC, btrfs = BTRFS_SUPER_MAGIC, nfs = NFS_SUPER_MAGIC;
    const struct {
        struct mount backup, store;
        enum backup_place place;
    } cases[] = {
        { { ext, "sda1" }, { ext, "sda/sda2" }, PLACE_SAME_DISK },
        { { ext, "sda1" }, { ext, "lvm" }, PLACE_SAME_DISK },
        { { ext, "raid" }, { ext, "lvm" }, PLACE_SAME_DISK },
        { { btrfs, "btrfs" }, { btrfs, "btrfs" }, PLACE_SAME_DISK },
        { { TMPFS_MAGIC, "none" }, { ext, "sda1" }, PLACE_SAME_DISK },
        { { ext, "sdb1" }, { ext, "lvm" }, PLACE_ELSEWHERE },
        { { ext, "sdb" }, { btrfs, "btrfs" }, PLACE_ELSEWHERE },
        { { nfs, "none" }, { ext, "sda1" }, PLACE_ELSEWHERE },
        { { nfs, "none" }, { nfs, "none" }, PLACE_UNKNOWN },
        { { OVERLAYFS_SUPER_MAGIC, "none" }, { ext, "sda1" }, PLACE_UNKNOWN },
        { { ext, "sdb1" }, { OVERLAYFS_SUPER_MAGIC, "none" }, PLACE_UNKNOWN },
        { { ext, "loop/loop0p1" }, { ext, "sda1" }, PLACE_UNKNOWN },
    };
    const char *dir = ((struct place *)(*state = place_new()))->dir;

    make_sysfs(dir);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct file_system backup = mounted(dir, cases[i].backup, 1);
        const struct file_system store = mounted(dir, cases[i].store, 2);

        if (disks_compare(&backup, &store) != cases[i].place)
            fail_msg("case %zu gives %d", i, (int)disks_compare(&backup, &store));
        assert_int_equal(disks_compare(&store, &store), PLACE_SAME_DISK);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_only_another_disk_is_elsewhere, place_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
