/* SPDX-License-Identifier: MPL-2.0 */
/* envelope.h - Wrap bytes with their Ed25519 signature, and verify them.
 *
 * An envelope is the MessagePack array [1, body, signature] (PROTOCOL.md, section 7).  The
 * signature also covers a tag that names the kind of statement, so one kind cannot pass for
 * another.  Heads, closures, tallies and the results of count dates are in envelopes. */
#ifndef CHAPTERD_ENVELOPE_H
#define CHAPTERD_ENVELOPE_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"

#define TAG_SIZE 16
#define ENVELOPE_VERSION 1
#define ENVELOPE_SIZE_MAX SIGNED_HEAD_SIZE_MAX
#define ENVELOPE_LARGE_MAX 4608 /* for those that contain a list */

struct sign_key {
    uint8_t secret[64]; /* libsodium's format: seed || public key */
    uint8_t public_key[KEY_SIZE];
};

struct envelope {
    struct slice body;
    uint8_t signature[SIGNATURE_SIZE];
};

/* Sign body and write the envelope, which must fit into out.  Returns its size.  If key is
 * NULL, the signature is all zeros. */
size_t envelope_write(const uint8_t tag[TAG_SIZE], struct slice body,
                      const struct sign_key *key, uint8_t *out, size_t out_size);
/* Decode an envelope without verifying its signature.  Returns INVALID if it is malformed. */
enum status envelope_read(struct slice bytes, size_t size_max, struct envelope *out) MUST_CHECK;
/* Verify the signature.  Returns REFUSED if it was not made with key. */
enum status envelope_verify(const uint8_t tag[TAG_SIZE], struct slice bytes, size_t size_max,
                            const uint8_t key[KEY_SIZE]) MUST_CHECK;
/* Read a chapter's code from a body, and pad it with NULs. */
void envelope_read_code(struct mp_reader *reader, char out[CODE_SIZE]);

/* Begin a body of `count` elements, of which the first is the hash of another envelope. */
void envelope_begin_about(struct mp_writer *writer, size_t count, struct slice subject);
/* Begin reading such a body, and return its number of elements.  The reader fails if the
 * envelope is malformed or about another subject. */
size_t envelope_read_about(struct slice envelope, struct slice subject,
                           struct mp_reader *out_reader);

#endif
