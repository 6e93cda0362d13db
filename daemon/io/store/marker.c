/* SPDX-License-Identifier: MPL-2.0 */
/* marker.c - Detect whether the data directory was copied or restored since the last run.
 *
 * Each run writes a new id to the store and to a file next to it. The store also records three
 * properties that no copy of its data file shares: the file system, the inode and the birth
 * time. These reveal a directory that was copied or restored. The id reveals a data file that
 * was overwritten in place.
 *
 * In meta, "store.marker" is id 16, previous id 16, file system 8, inode 8, and the birth time
 * in seconds 8 and nanoseconds 4. "store.disk" is the file system's UUID 16, if the system
 * reports it. */
#include "daemon/io/store/marker.h"

#include "daemon/io/file.h"
#include "daemon/io/store/meta.h"
#include "daemon/io/store/pack.h"
#include "daemon/io/store/status.h"
#include "daemon/io/store/table.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sodium.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#define MARKER_ID_SIZE 16
#define UUID_SIZE 16
#define MARKER_SIZE (2 * MARKER_ID_SIZE + 8 + 8 + 8 + 4)

struct marker {
    uint8_t id[MARKER_ID_SIZE];
    /* after a crash, the file may be one run behind the store */
    uint8_t former[MARKER_ID_SIZE];
    uint64_t filesystem;
    uint64_t inode;
    uint64_t born_s;
    uint32_t born_ns;
    uint8_t disk[UUID_SIZE]; /* zeros if unknown */
};

/* This ioctl needs Linux 6.9 or later. It is defined here because the headers may be older. */
struct uuid_answer {
    uint8_t size;
    uint8_t uuid[UUID_SIZE];
};
#define ASK_UUID _IOR(0x15, 0, struct uuid_answer)

/* Check whether a file system id is only a device number, which can change after a reboot. XFS,
 * F2FS and others report such ids, and look_at_data() uses one if there is no id. */
static bool is_of_device(uint64_t filesystem)
{
    return filesystem >> 44 == 0;
}

/* An unknown birth time is 0, both when it is stored and when it is compared. */
static enum status look_at_data(int fd, struct marker *marker)
{
    struct statx found;
    struct uuid_answer answer = { 0 };
    struct statfs filesystem;
    uint64_t id = 0;

    if (statx(fd, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &found) != 0 ||
        fstatfs(fd, &filesystem) != 0)
        return status_of_lmdb(errno);
    memcpy(&id, &filesystem.f_fsid,
           sizeof id < sizeof filesystem.f_fsid ? sizeof id : sizeof filesystem.f_fsid);
    if (id == 0)
        id = (uint64_t)found.stx_dev_major << 32 | found.stx_dev_minor;
    if (ioctl(fd, ASK_UUID, &answer) == 0 && answer.size == UUID_SIZE)
        memcpy(marker->disk, answer.uuid, UUID_SIZE);
    marker->filesystem = id;
    marker->inode = found.stx_ino;
    if (found.stx_mask & STATX_BTIME) {
        marker->born_s = (uint64_t)found.stx_btime.tv_sec;
        marker->born_ns = found.stx_btime.tv_nsec;
    }
    return OK;
}

static enum status stored_marker(struct store_txn *txn, struct marker *out_marker)
{
    struct slice value;
    struct unpacker unpacker;
    struct marker marker = { .filesystem = 0 };
    enum status status = table_get(txn, TABLE_META, slice_of_text(META_MARKER), &value);

    if (status != OK)
        return status;
    unpacker = unpacker_of(value);
    unpack_bytes(&unpacker, marker.id, sizeof marker.id);
    unpack_bytes(&unpacker, marker.former, sizeof marker.former);
    marker.filesystem = unpack_u64(&unpacker);
    marker.inode = unpack_u64(&unpacker);
    marker.born_s = unpack_u64(&unpacker);
    marker.born_ns = unpack_u32(&unpacker);
    if (!unpacked_all(&unpacker))
        return STORE_DAMAGED;
    status = table_get(txn, TABLE_META, slice_of_text(META_DISK), &value);
    if (status == OK && value.size == UUID_SIZE)
        memcpy(marker.disk, value.data, UUID_SIZE);
    else if (status != NOT_FOUND)
        return status == OK ? STORE_DAMAGED : status;
    *out_marker = marker;
    return OK;
}

static struct slice pack_marker(const struct marker *marker, uint8_t out[MARKER_SIZE])
{
    struct packer packer = { out };

    pack_bytes(&packer, marker->id, sizeof marker->id);
    pack_bytes(&packer, marker->former, sizeof marker->former);
    pack_u64(&packer, marker->filesystem);
    pack_u64(&packer, marker->inode);
    pack_u64(&packer, marker->born_s);
    pack_u32(&packer, marker->born_ns);
    return slice_of(out, MARKER_SIZE);
}

/* Return false if the file is missing or has the wrong size. */
static bool read_file(const char *path, uint8_t out_id[MARKER_ID_SIZE])
{
    uint8_t bytes[MARKER_ID_SIZE + 1];
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    ssize_t size;

    if (fd < 0)
        return false;
    size = read(fd, bytes, sizeof bytes);
    close(fd);
    if (size != MARKER_ID_SIZE)
        return false;
    memcpy(out_id, bytes, MARKER_ID_SIZE);
    return true;
}

static bool is_same_filesystem(const struct marker *stored, const struct marker *found)
{
    static const uint8_t unknown[UUID_SIZE];

    return (is_of_device(stored->filesystem) || is_of_device(found->filesystem) ||
            stored->filesystem == found->filesystem) &&
           (memcmp(stored->disk, unknown, UUID_SIZE) == 0 ||
            memcmp(found->disk, unknown, UUID_SIZE) == 0 ||
            memcmp(stored->disk, found->disk, UUID_SIZE) == 0);
}

static bool is_the_same(const struct marker *stored, const struct marker *found)
{
    return is_same_filesystem(stored, found) && stored->inode == found->inode &&
           stored->born_s == found->born_s && stored->born_ns == found->born_ns;
}

enum status store_marker_check(struct store *store, const char *dir, bool *out_copied)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    uint8_t id[MARKER_ID_SIZE];
    char path[PATH_MAX];
    struct marker stored;
    struct marker found = { .filesystem = 0 };
    uint64_t lost = 0;
    enum status status;

    if ((status = file_path(path, dir, STORE_MARKER_NAME)) != OK ||
        (status = look_at_data(store->watch_fd, &found)) != OK ||
        (status = store_begin_read(store, &txn)) != OK ||
        (status = meta_get_own(&txn, META_REDO_LOST, &lost)) != OK)
        return status;
    if (lost != 0 || store->redo.lost) {
        *out_copied = true;
        return OK;
    }
    status = stored_marker(&txn, &stored);
    if (status == NOT_FOUND) { /* the daemon has never run here */
        *out_copied = false;
        return OK;
    }
    if (status != OK)
        return status;
    /* A file that belongs to another user, such as root, is no sign of a copy. */
    if (access(path, R_OK) != 0 && errno == EACCES)
        return DENIED;
    *out_copied =
        !is_the_same(&stored, &found) || !read_file(path, id) ||
        (memcmp(id, stored.id, sizeof id) != 0 && memcmp(id, stored.former, sizeof id) != 0);
    return OK;
}

/* Make the marker of a new run on the data file `fd`. `path` is the marker file. */
static enum status next_marker(struct store_txn *txn, const char *path, int fd,
                               struct marker *marker)
{
    uint8_t file_id[MARKER_ID_SIZE];
    struct marker stored = { .filesystem = 0 };
    const enum status status = stored_marker(txn, &stored);

    if (status != OK && status != NOT_FOUND)
        return status;
    /* If the last run died before it wrote the file, the file still has the previous id. */
    memcpy(marker->former,
           read_file(path, file_id) && memcmp(file_id, stored.former, sizeof file_id) == 0
               ? stored.former
               : stored.id,
           sizeof marker->former);
    randombytes_buf(marker->id, sizeof marker->id);
    return look_at_data(fd, marker);
}

enum status store_marker_renew(struct store *store, const char *dir)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct marker marker = { .filesystem = 0 };
    uint8_t bytes[MARKER_SIZE];
    char path[PATH_MAX];
    enum status status;

    if ((status = file_path(path, dir, STORE_MARKER_NAME)) != OK ||
        (status = store_end_log(store)) != OK ||
        (status = store_begin_write(store, &txn)) != OK ||
        (status = next_marker(&txn, path, store->watch_fd, &marker)) != OK ||
        (status = table_put(&txn, TABLE_META, slice_of_text(META_DISK),
                            slice_of(marker.disk, UUID_SIZE))) != OK ||
        (status = table_put(&txn, TABLE_META, slice_of_text(META_MARKER),
                            pack_marker(&marker, bytes))) != OK ||
        (status = table_delete(&txn, TABLE_META, slice_of_text(META_REDO_LOST))) != OK ||
        (status = store_commit_turn(&txn)) != OK)
        return status;
    return file_write_safely(path, 0600, slice_of(marker.id, sizeof marker.id));
}

enum status marker_put_copy(struct store_txn *txn, const char *dir, int fd, struct filler *copy)
{
    struct marker marker = { .filesystem = 0 };
    struct slice value = slice_of(marker.disk, UUID_SIZE);
    uint8_t bytes[MARKER_SIZE];
    char path[PATH_MAX];
    enum status status;

    if ((status = file_path(path, dir, STORE_MARKER_NAME)) != OK ||
        (status = next_marker(txn, path, fd, &marker)) != OK ||
        (status = filler_set(copy, TABLE_META, slice_of_text(META_DISK), &value)) != OK)
        return status;
    value = pack_marker(&marker, bytes);
    return filler_set(copy, TABLE_META, slice_of_text(META_MARKER), &value);
}
