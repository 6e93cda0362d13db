/* SPDX-License-Identifier: MPL-2.0 */
/* backup.h - a node's store and keys in one file, and a directory made of it.
 *
 * File: "chapterd bak 2" and 2 NULs, size of the header (4, big-endian), header (MessagePack
 * [2, code, federation, created, seed of the signing key, CURVE secret]), the store's entries
 * (store/entries.c), BLAKE2b-256 over all before.  It holds the secret keys: mode 0600.
 * Reading one is safe whoever made it: it has no pages of LMDB's, and each entry is checked. */
#ifndef CHAPTERD_BACKUP_H
#define CHAPTERD_BACKUP_H

#include "daemon/io/identity.h"
#include "daemon/io/store.h"

struct backup_header {
    char code[CODE_SIZE];
    uint8_t federation[HASH_SIZE];
    uint64_t created; /* seconds since 1970 */
};

/* Writes path, which must not be there (EXISTS).  Until the file is whole it is called
 * path.part; if a killed daemon left one, the next backup to that path removes it.  This may
 * run in a thread of its own while others read and write the store: it sees the last checkpoint
 * then.  After a failure no file is left, unless only the last step failed: making its
 * name durable. */
enum status backup_write(struct store *store, const struct identity *identity,
                         const struct backup_header *header, const char *path,
                         uint64_t *out_size) MUST_CHECK;
/* Reads all of path.  INVALID: it is no backup, or not whole.  UNSUPPORTED: the
 * store in it is another version's. */
enum status backup_check(const char *path, struct backup_header *out_header) MUST_CHECK;
/* Open a backup for backup_restore().  This is a separate step so that the caller can drop its
 * privileges in between.  The caller closes the descriptor. */
enum status backup_open(const char *path, int *out_fd) MUST_CHECK;
/* Create the keys and the store in dir from the backup.  EXISTS if dir already has either. */
enum status backup_restore(int fd, const char *dir) MUST_CHECK;

#endif
