/* SPDX-License-Identifier: MPL-2.0 */
/* feeds_file.h - Read and write the file that carries chapters' records to an offline node.
 *
 * The file can travel on a USB stick or by e-mail.  The `chapterctl feeds` commands write and
 * read it.  This module handles only the container, and the daemon verifies the messages in it.
 *
 * Format (PROTOCOL.md, section 22):
 *   "chapterd feeds 1\n" || hash (32 bytes) || header || message... || nil
 * The hash is BLAKE2b-256 of everything after it.  The header is [federation, code, written].
 * Each message is a MessagePack bin. */
#ifndef CHAPTERD_FEEDS_FILE_H
#define CHAPTERD_FEEDS_FILE_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

#define FEEDS_FILE_MAGIC "chapterd feeds 1\n"
#define FEEDS_FILE_MAGIC_SIZE (sizeof FEEDS_FILE_MAGIC - 1)
#define FEEDS_FILE_LEAD_SIZE (FEEDS_FILE_MAGIC_SIZE + HASH_SIZE)

enum feeds_file_fault {
    FEEDS_FILE_GOOD,
    FEEDS_FILE_STRANGE, /* not a feeds file */
    FEEDS_FILE_NEWER,   /* a newer version of the format */
    FEEDS_FILE_SHORT,   /* truncated */
    FEEDS_FILE_DAMAGED
};

struct feeds_file {
    uint8_t federation[HASH_SIZE];
    char code[CODE_SIZE]; /* the chapter whose node wrote the file */
    uint64_t written;     /* seconds since 1970 */
    struct mp_reader messages;
};

/* Check the first FEEDS_FILE_LEAD_SIZE bytes, or fewer if the file is shorter. */
enum feeds_file_fault feeds_file_check_lead(struct slice file) MUST_CHECK;
/* Check the whole file and read its header.  file must stay valid while *out is in use. */
enum feeds_file_fault feeds_file_open(struct slice file, struct feeds_file *out) MUST_CHECK;
/* Get the next message.  Returns false at the end. */
bool feeds_file_next(struct feeds_file *file, struct slice *out_message);
/* Write the header, which follows the magic and the hash.  The caller then calls mp_write_bin()
 * for each message, and finally mp_write_nil(). */
void feeds_file_write_header(struct mp_writer *writer, const struct feeds_file *file);

#endif
