/* SPDX-License-Identifier: MPL-2.0 */
/* head.h - Sign and verify the statements against which copies of a chapter's data are checked.
 *
 * A head states the sequence number of a chapter's newest change, and a hash (digest) of all
 * its published records.  The chapter signs one after each batch of changes.  A heartbeat
 * ("beat" in identifiers) states that a head is still the newest.  Nodes and the PostgreSQL
 * exporter (chapterd-pg) check their copies against heads.
 *
 * Both travel in an envelope, the MessagePack array [version, body (bin), signature (bin, 64)].
 * The signature is Ed25519 (RFC 8032) over tag (16 bytes) || version (1 byte) || body.  An
 * envelope is verified, stored and forwarded exactly as it was received, and never re-encoded.
 * A head's hash is BLAKE2b-256("chapterd head 1\0" || version || body). */
#ifndef CHAPTERD_PROTO_HEAD_H
#define CHAPTERD_PROTO_HEAD_H

#include "chapterd/limits.h"
#include "proto/base/mp.h"
#include "proto/envelope.h"
#include "proto/record.h"

/* Body: [federation, origin, epoch, instance, seq, prev_seq, prev_hash, federation digest,
 * federation count, hq digest, hq count, horizon, roster_epoch, roster_seq].
 * A head covers the sequence numbers (prev_seq, seq].  In an origin's very first head,
 * prev_hash is zeros and prev_seq is 0. */
struct head {
    uint8_t federation[HASH_SIZE];
    char origin[CODE_SIZE];
    uint64_t epoch;
    uint64_t instance;
    uint64_t seq;
    uint64_t prev_seq;
    uint8_t prev_hash[HASH_SIZE];
    uint8_t digest[TIERS_PUBLISHED][HASH_SIZE];
    uint64_t count[TIERS_PUBLISHED];
    uint64_t horizon;
    uint64_t roster_epoch;
    uint64_t roster_seq;
    uint8_t hash[HASH_SIZE]; /* computed, not part of the body */
};

struct signed_head {
    uint16_t size;
    uint8_t bytes[SIGNED_HEAD_SIZE_MAX];
};

/* Body: [federation, origin, epoch, seq, head hash, boot, counter, hq_boot, hq_counter].
 * hq_boot and hq_counter echo the newest heartbeat received from HQ.  Both are 0 if there was
 * none. */
struct beat {
    uint8_t federation[HASH_SIZE];
    char origin[CODE_SIZE];
    uint64_t epoch;
    uint64_t seq;
    uint8_t head_hash[HASH_SIZE];
    uint64_t boot;
    uint64_t counter;
    uint64_t hq_boot;
    uint64_t hq_counter;
};

struct signed_beat {
    uint16_t size;
    uint8_t bytes[SIGNED_BEAT_SIZE_MAX];
};

/* Sign a head and set head->hash.  The caller must set all other fields. */
void head_sign(struct head *head, const struct sign_key *key, struct signed_head *out_signed);
/* Decode a head and compute its hash, without verifying the signature.  Returns INVALID unless
 * bytes are exactly one well-formed head whose fields are consistent.  For example, prev_seq >=
 * seq, horizon > prev_seq and epoch 0 are invalid. */
enum status head_read(struct slice bytes, struct head *out_head) MUST_CHECK;
/* Verify the signature.  Returns REFUSED if it was not made with key. */
enum status head_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;
struct slice signed_head_bytes(const struct signed_head *signed_head);
/* Copy an envelope.  Returns TOO_LARGE if it does not fit. */
enum status signed_head_set(struct signed_head *signed_head, struct slice envelope) MUST_CHECK;

void beat_sign(const struct beat *beat, const struct sign_key *key,
               struct signed_beat *out_signed);
enum status beat_read(struct slice bytes, struct beat *out_beat) MUST_CHECK;
enum status beat_verify(struct slice envelope, const uint8_t key[KEY_SIZE]) MUST_CHECK;

/* Return whether two different heads of one origin and epoch prove a fork.  They do if their
 * ranges overlap, or if one directly follows the other but names the wrong previous hash. */
bool heads_conflict(const struct head *a, const struct head *b);

#endif
