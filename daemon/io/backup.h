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
 *   5. a BLAKE2b-256 hash of all the preceding bytes
 *
 * Unless the user asks for clear text, these bytes are the plaintext of an age file
 * (proto/base/age.h). */
#ifndef CHAPTERD_BACKUP_H
#define CHAPTERD_BACKUP_H

#include "daemon/io/identity.h"
#include "daemon/io/store/entries.h"
#include "proto/base/age.h"

struct backup_header {
    char code[CODE_SIZE];
    uint8_t federation[HASH_SIZE];
    uint64_t created;             /* seconds since 1970 */
    char key[AGE_RECIPIENT_SIZE]; /* for writing: encrypt to this public key; "": do not */
};

#define BACKUP_PART ".chapterd-part" /* no user gives a backup such a name */

/* Pass the clear text of a backup to `put`.  entries_write() explains `only`. */
enum status backup_serialize(struct store_txn *txn, const struct identity *identity,
                             const struct backup_header *header, const char *only,
                             entries_put *put, void *context) MUST_CHECK;
/* Rename a finished backup. Return EXISTS if `path` exists. */
enum status backup_give_name(const char *part, const char *path) MUST_CHECK;
/* Write a backup to `path`. Return EXISTS if it exists. The name ends in BACKUP_PART until
 * the file is complete. The next backup to that path removes such a file of a killed daemon.
 *
 * This may run in its own thread while the store is in use, and then sees the last checkpoint.
 * A failure leaves no file, unless only the final sync of the directory failed. */
enum status backup_write(struct store *store, const struct identity *identity,
                         const struct backup_header *header, const char *path,
                         uint64_t *out_size) MUST_CHECK;
/* Like backup_write(), but also read the file back. Only its writer can do that without the
 * secret key. */
enum status backup_write_checked(struct store *store, const struct identity *identity,
                                 const struct backup_header *header,
                                 const char *path) MUST_CHECK;

/* An open backup. Set `fd` to -1 at first, and do not move it. */
struct backup {
    struct backup_header header;
    uint8_t hash[HASH_SIZE];
    int fd;
    struct identity identity;
    struct byte_range entries;
    struct age_reader age; /* age.fault explains INVALID; AGE_OTHER_FORMAT: not encrypted */
};

/* Open a backup and check the whole file. `identities` may be NULL. Return INVALID if it is not
 * a backup, is incomplete or cannot be decrypted, and UNSUPPORTED if its store is from another
 * version. Close the backup in any case. The caller can drop its privileges after this step. */
enum status backup_open(struct backup *backup, const char *path,
                        const struct age_identities *identities) MUST_CHECK;
/* Do the same for the clear text in `backup->fd`. */
enum status backup_check(struct backup *backup) MUST_CHECK;
void backup_close(struct backup *backup);
/* Create the keys and the store in dir from the backup. Return EXISTS if dir already has
 * either. */
enum status backup_restore(const struct backup *backup, const char *dir) MUST_CHECK;

#endif
