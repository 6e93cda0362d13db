/* SPDX-License-Identifier: MPL-2.0 */
/* backup.h - Write a node's store and keys to one backup file, and restore a directory from it.
 *
 * turn/backup.c writes backups while the daemon runs, and program/restore.c restores them. The
 * file holds the secret keys, so its mode is 0600. It is safe to read a backup from an
 * untrusted source, because it contains no LMDB pages and every entry is checked. The file
 * consists of:
 *
 *   1. "chapterd bak 2" and 2 NULs
 *   2. the size of the header (4 bytes, big-endian)
 *   3. the header, in MessagePack:
 *      [2, code, federation, created, seed of the signing key, CURVE secret]
 *   4. the store's entries (store/entries.c)
 *   5. a BLAKE2b-256 hash of all the preceding bytes */
#ifndef CHAPTERD_BACKUP_H
#define CHAPTERD_BACKUP_H

#include "daemon/io/identity.h"
#include "daemon/io/store.h"
#include "proto/age_key.h"

struct backup_header {
    char code[CODE_SIZE];
    uint8_t federation[HASH_SIZE];
    uint64_t created; /* seconds since 1970 */
};

/* Write a backup to `path`. Return EXISTS if the path exists. The file is named path.part until
 * it is complete. If a killed daemon left such a file, the next backup to that path removes it.
 *
 * This may run in its own thread while the store is in use, and then sees the last checkpoint.
 * A failure leaves no file, unless only the final sync of the directory failed. */
enum status backup_write(struct store *store, const struct identity *identity,
                         const struct backup_header *header, const char *path,
                         uint64_t *out_size) MUST_CHECK;
/* Read and check the whole file. Return INVALID if it is not a backup or is incomplete, and
 * UNSUPPORTED if its store is from another version. */
enum status backup_check(const char *path, struct backup_header *out_header) MUST_CHECK;
/* Open a backup for backup_restore().  This is a separate step so that the caller can drop its
 * privileges in between.  The caller closes the descriptor. */
enum status backup_open(const char *path, int *out_fd) MUST_CHECK;
/* Create the keys and the store in dir from the backup. Return EXISTS if dir already has
 * either. */
enum status backup_restore(int fd, const char *dir) MUST_CHECK;

#endif
