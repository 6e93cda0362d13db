/* SPDX-License-Identifier: MPL-2.0 */
/* envelope.h - a body with its signature: [1, body, signature] (PROTOCOL.md, section 7). */
#ifndef CHAPTERD_ENVELOPE_H
#define CHAPTERD_ENVELOPE_H

#include "chapterd/limits.h"
#include "proto/mp.h"

#define TAG_SIZE 16
#define ENVELOPE_VERSION 1
#define ENVELOPE_SIZE_MAX SIGNED_HEAD_SIZE_MAX

struct sign_key {
    uint8_t secret[64]; /* libsodium's form: seed || public */
    uint8_t public_key[KEY_SIZE];
};

struct envelope {
    struct slice body;
    uint8_t signature[SIGNATURE_SIZE];
};

/* Returns the size; it must fit.  Without a key the signature is zeros. */
size_t envelope_write(const uint8_t tag[TAG_SIZE], struct slice body,
                      const struct sign_key *key, uint8_t *out, size_t out_size);
/* Form only: INVALID. */
enum status envelope_read(struct slice bytes, size_t size_max, struct envelope *out) MUST_CHECK;
/* REFUSED if it is not by key. */
enum status envelope_verify(const uint8_t tag[TAG_SIZE], struct slice bytes, size_t size_max,
                            const uint8_t key[KEY_SIZE]) MUST_CHECK;
/* A chapter's code in a body, filled up with NULs. */
void envelope_read_code(struct mp_reader *reader, char out[CODE_SIZE]);

#endif
