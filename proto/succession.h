/* SPDX-License-Identifier: MPL-2.0 */
/* succession.h - Sign and verify the statement that replaces a node's signing key.
 *
 * A node signs this statement (a succession) when its operator changes the key.  Other nodes
 * and certificate.c verify it before they trust the new key.  The old key is valid up to and
 * including the change with sequence number until_seq, in the signing period until_epoch.
 *
 * The body is [federation, code, new key, until_epoch, until_seq], and it is sent as [1, body,
 * signature, proof].  The old key makes the signature, or for HQ the recovery key may.  The new
 * key makes the proof.  Both cover "chapterd key 1\0\0", the version 1 (1 byte) and the
 * body. */
#ifndef CHAPTERD_PROTO_SUCCESSION_H
#define CHAPTERD_PROTO_SUCCESSION_H

#include "proto/head.h"

#define SUCCESSION_SIZE_MAX 320
#define SUCCESSIONS_MAX 32         /* the longest chain of HQ's key changes */
#define SUCCESSIONS_ROUTINE_MAX 24 /* the rest of the chain is for the recovery key */

struct succession {
    uint8_t federation[HASH_SIZE];
    char code[CODE_SIZE];
    uint8_t sign_key[KEY_SIZE]; /* the new key */
    uint64_t until_epoch; /* both are 0 for a chapter, whose limit HQ sets in the roster */
    uint64_t until_seq;
};
struct signed_succession {
    uint16_t size;
    uint8_t bytes[SUCCESSION_SIZE_MAX];
};

/* Sign a succession, and set its sign_key from fresh.  by is the old key or HQ's recovery
 * key. */
void succession_sign(struct succession *succession, const struct sign_key *by,
                     const struct sign_key *fresh, struct signed_succession *out_signed);
/* Decode a succession and verify the new key's proof.  Returns INVALID if it is malformed, and
 * REFUSED if the proof is wrong. */
enum status succession_read(struct slice bytes, struct succession *out) MUST_CHECK;
/* Verify the signature.  Returns REFUSED if it was not made with key. */
enum status succession_verify(struct slice bytes, const uint8_t key[KEY_SIZE]) MUST_CHECK;

#endif
