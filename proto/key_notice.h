/* SPDX-License-Identifier: MPL-2.0 */
/* key_notice.h - Sign and verify the statement that replaces HQ's connection key.
 *
 * The federation's recovery key signs this statement (a key notice).  The envelope is that of
 * envelope.h, with the tag "chapterd conn 1" and a NUL.  The body is [federation, serial,
 * curve_key, sign_key].  Nodes pass it on, and a chapter that no node can reach gets it in a
 * key line, with everything else that the recovery key has changed (R4.16 to R4.20). */
#ifndef CHAPTERD_PROTO_KEY_NOTICE_H
#define CHAPTERD_PROTO_KEY_NOTICE_H

#include "proto/succession.h"

#define SIGNED_KEY_NOTICE_SIZE_MAX 192
#define KEY_LINE_PREFIX "hqkeys1."
#define KEY_LINE_SIZE_MAX 16384

struct key_notice {
    uint8_t federation[HASH_SIZE];
    uint64_t serial; /* at least 1; the notice with the highest counts */
    uint8_t curve_key[KEY_SIZE];
    uint8_t sign_key[KEY_SIZE]; /* the signing key from the same replacement */
};

struct signed_key_notice {
    uint16_t size; /* 0 if there is none */
    uint8_t bytes[SIGNED_KEY_NOTICE_SIZE_MAX];
};

void key_notice_sign(const struct key_notice *notice, const struct sign_key *recovery,
                     struct signed_key_notice *out_signed);
/* Decode a notice.  Returns INVALID unless bytes are exactly one well-formed notice. */
enum status key_notice_read(struct slice bytes, struct key_notice *out_notice) MUST_CHECK;
/* Verify the signature.  Returns REFUSED if it was not made with key. */
enum status key_notice_verify(struct slice bytes, const uint8_t key[KEY_SIZE]) MUST_CHECK;
/* Return a positive number if a replaces b, a negative one if b replaces a, and otherwise 0. */
int key_notice_compare(const struct key_notice *a, const struct key_notice *b);

/* The statements are signed.  The address is only a hint, and may be "". */
struct key_line {
    char address[ADDRESS_SIZE];
    struct slice chain[SUCCESSIONS_MAX];
    size_t chain_count;
    struct slice closure; /* empty if there is none */
    struct slice notice;
    uint8_t buffer[KEY_LINE_SIZE_MAX]; /* what the slices of a parsed line point into */
};

void key_line_format(const struct key_line *line, char out_text[KEY_LINE_SIZE_MAX]);
/* Check whether text is meant as a key line, and not as HOST:PORT. */
bool key_line_is(struct slice text);
/* Parse a key line.  Returns NULL, or the reason why it is invalid. */
const char *key_line_parse(struct slice text, struct key_line *out_line);

#endif
