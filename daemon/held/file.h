/* SPDX-License-Identifier: MPL-2.0 */
/* file.h - Write the parts of a held backup, and turn a held file back into a backup.
 *
 * The *base* is an ordinary backup (io/backup.h), compressed with zstd and then encrypted with
 * age.  The *difference* is packed in the same way.  It lists the steps that make a newer
 * backup from the base: an offset (8) and a size (8) to copy, or 2^64 - 1, a size and that many
 * bytes.  The file that a holder hands out is:
 *
 *   "chapterd held 1\n", size of the label (4), label (proto/held.h), base, difference
 *
 * Numbers are big-endian.  Nobody can forge a difference, because the backup ends with a hash
 * that covers its secret keys.  making.c writes the parts in a thread, and program/restore.c
 * unpacks a file. */
#ifndef CHAPTERD_HELD_FILE_H
#define CHAPTERD_HELD_FILE_H

#include "daemon/io/backup.h"
#include "proto/held.h"

#define HELD_FILE_MAGIC "chapterd held 1\n"
#define HELD_FILE_LEAD_SIZE 20

struct held_source {
    struct store_txn *txn;
    const struct identity *identity;
    const struct backup_header *header;
};

/* Write a base, and its index of keyed hashes, which replaces a clear copy of the base.  Both
 * files must be empty. */
enum status held_file_write_base(const struct held_source *source, int fd, int index_fd,
                                 struct held_part *out_part) MUST_CHECK;
/* Write the difference from the base that the index describes.  Return INVALID if the index is
 * damaged. */
enum status held_file_write_difference(const struct held_source *source, int fd, int index_fd,
                                       struct held_part *out_part) MUST_CHECK;
void held_file_write_lead(size_t label_size, uint8_t out[HELD_FILE_LEAD_SIZE]);
/* Return INVALID unless the bytes from `at` on have the part's hash. */
enum status held_file_check_part(int fd, uint64_t at, const struct held_part *part) MUST_CHECK;

bool held_file_is(int fd);
/* Check a held file, decrypt it into memory and open the result, like backup_open().  Return
 * REFUSED for a file of HQ whose keys are not those of its federation. */
enum status held_file_open(struct backup *backup, int fd,
                           const struct age_identities *keys) MUST_CHECK;
/* Follow the steps of a difference.  This is a part of held_file_open(). */
enum status held_file_apply(int base_fd, int steps_fd, int to_fd) MUST_CHECK;

#endif
