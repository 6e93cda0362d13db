/* SPDX-License-Identifier: MPL-2.0 */
/* age.h - Encrypt and decrypt files in the age format, version 1, for X25519 keys.
 *
 * https://c2sp.org/age specifies the format.  A text header holds a random file key, wrapped
 * for each recipient.  The payload follows in chunks that are authenticated one by one, so both
 * directions need memory for one chunk only.  io/backup.c is the caller.  It wipes the
 * structures after use. */
#ifndef CHAPTERD_PROTO_AGE_H
#define CHAPTERD_PROTO_AGE_H

#include "proto/base/age_key.h"
#include "proto/base/byte_range.h"

#define AGE_FILE_KEY_SIZE 16
#define AGE_CHUNK_SIZE 65536
#define AGE_TAG_SIZE 16
#define AGE_HEADER_SIZE_MAX AGE_CHUNK_SIZE /* our limit: about 660 recipients */

typedef enum status age_put(void *context, struct slice bytes);

struct age_writer {
    age_put *put;
    void *context;
    uint8_t file_key[AGE_FILE_KEY_SIZE];
    uint8_t payload_key[AGE_KEY_SIZE];
    uint64_t number; /* of the chunk that is being filled */
    size_t used;
    uint8_t chunk[AGE_CHUNK_SIZE + AGE_TAG_SIZE];
};

/* Write the header through `put`.  Return INVALID if `recipient` is not a public key. */
enum status age_writer_init(struct age_writer *writer, const char *recipient, age_put *put,
                            void *context) MUST_CHECK;
enum status age_write(struct age_writer *writer, struct slice bytes) MUST_CHECK;
/* Write the last chunk. */
enum status age_writer_finish(struct age_writer *writer) MUST_CHECK;

/* The reason why a reader returned INVALID. */
enum age_fault {
    AGE_NO_FAULT,
    AGE_OTHER_FORMAT, /* the file does not start like an age file */
    AGE_OTHER_VERSION,
    AGE_ARMORED,
    AGE_LONG_HEADER,
    AGE_PASSPHRASE,
    AGE_NO_MATCH, /* no identity opens the file */
    AGE_DAMAGED
};

struct age_reader {
    enum age_fault fault;
    struct byte_range payload; /* the encrypted chunks */
    uint8_t payload_key[AGE_KEY_SIZE];
    uint64_t number; /* of the decrypted chunk in `chunk`; UINT64_MAX: none */
    uint8_t chunk[AGE_CHUNK_SIZE + AGE_TAG_SIZE];
};

/* Check the header and the last chunk of `file`.  Unlock it with one of `identities`, or with
 * its writer's `file_key`.  Either may be NULL.  `out_plain` then reads the plaintext through
 * the reader, and returns INVALID for a damaged chunk. */
enum status age_reader_init(struct age_reader *reader, struct byte_range file,
                            const struct age_identities *identities, const uint8_t *file_key,
                            struct byte_range *out_plain) MUST_CHECK;

#endif
