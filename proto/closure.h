/* SPDX-License-Identifier: MPL-2.0 */
/* closure.h - Sign and verify the statement that lets a restored HQ sign changes again.
 *
 * After a restore from a backup, a node must start a new signing period (epoch).  Headquarters
 * (HQ) approves that for a chapter.  HQ has no higher authority, so its operator signs a
 * closure with the federation's recovery key.  The closure says where the old epoch ends and
 * which copy of HQ may sign in the new one.  `chapterd recover` signs it, and every node
 * verifies it in daemon/trust/.
 *
 * The envelope is the same as in head.h, with the tag "chapterd clos 1" and a NUL.  The body is
 * [federation, epoch, instance, closed_seq, closed_hash], where epoch is the new epoch and
 * instance identifies the copy of HQ. */
#ifndef CHAPTERD_PROTO_CLOSURE_H
#define CHAPTERD_PROTO_CLOSURE_H

#include "proto/head.h"

struct closure {
    uint8_t federation[HASH_SIZE];
    uint64_t epoch;
    uint64_t instance;
    uint64_t closed_seq; /* 0 if HQ had signed nothing, and then closed_hash is zeros */
    uint8_t closed_hash[HASH_SIZE];
};

struct signed_closure {
    uint16_t size; /* 0 if there is no closure */
    uint8_t bytes[SIGNED_CLOSURE_SIZE_MAX];
};

void closure_sign(const struct closure *closure, const struct sign_key *recovery,
                  struct signed_closure *out_signed);
/* Decode a closure.  Returns INVALID unless bytes are exactly one well-formed closure. */
enum status closure_read(struct slice bytes, struct closure *out_closure) MUST_CHECK;
/* Verify the signature.  Returns REFUSED if it was not made with key. */
enum status closure_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;

#endif
