/* SPDX-License-Identifier: MPL-2.0 */
/* digest.h - Compute one hash (the digest) over all of a chapter's records.
 *
 * A chapter signs the digest after each batch of changes.  The daemon, the client library and
 * the PostgreSQL exporter (chapterd-pg) recompute it to verify their copies of the records.
 * When one record changes, the digest can be updated without reading the others.
 *
 * A chapter has two digests, one for each group of fields (tier) that it shares.  Every node
 * receives the tier "federation", and only headquarters receives the tier "hq".
 *
 * The algorithm is LtHash.  Each record is encoded as a "leaf", which is expanded to 1,024
 * 16-bit numbers ("lanes").  The lanes of all records are added up, and the digest D is a hash
 * of that sum.  Below, origin is the chapter's code, and seq is the sequence number of the
 * record's latest change.  Sizes are in bytes.
 *
 *   leaf = "chapterd leaf 1\0", tier (1), origin (16, NUL-padded), type (1), id (16),
 *          seq (8, big-endian), salt (16; random in tier hq, zeros in tier federation),
 *          length of the value (4, big-endian), value
 *   k = BLAKE2b-256(leaf)
 *   E = ChaCha20 keystream(key k, nonce 0, 2,048 bytes) as 1,024 little-endian lanes
 *   S = lane-wise sum of every leaf's E, mod 2^16
 *   D = BLAKE2b-256("chapterd sum 1\0\0", tier (1), count of records (8, big-endian),
 *                   S as little-endian lanes)
 *
 * The marker of a removed record (a tombstone) is included in S but not in the count.  See
 * Lewi, Kim, Maykov, Weis: Securing Update Propagation with Homomorphic Hashing, 2019. */
#ifndef CHAPTERD_PROTO_DIGEST_H
#define CHAPTERD_PROTO_DIGEST_H

#include "proto/record.h"

#define DIGEST_LANES 1024

struct digest_sum {
    uint16_t lanes[DIGEST_LANES];
    uint64_t count; /* the number of leaves, without tombstones */
    uint64_t bytes; /* the total of digest_leaf_bytes(); for quotas, not hashed */
};

/* Return the size that a leaf counts toward a quota: its value plus 64 bytes. */
uint64_t digest_leaf_bytes(enum tier tier, const struct change *change);
/* Compute the BLAKE2b hash of a, b and c in a row. */
void digest_parts(uint8_t *out, size_t size, struct slice a, struct slice b, struct slice c);
void digest_sum_clear(struct digest_sum *sum);
bool digest_sum_equal(const struct digest_sum *a, const struct digest_sum *b);
/* Add a record to the sum, or subtract it.  change->tiers must include tier. */
void digest_add(struct digest_sum *sum, const char *origin, enum tier tier,
                const struct change *change);
void digest_subtract(struct digest_sum *sum, const char *origin, enum tier tier,
                     const struct change *change);
/* Update only the lanes, which is expensive, or only count and bytes, which is cheap.  sign is
 * 1 to add the record and -1 to subtract it. */
void digest_add_lanes(struct digest_sum *sum, const char *origin, enum tier tier,
                      const struct change *change, int sign);
void digest_add_count(struct digest_sum *sum, enum tier tier, const struct change *change,
                      int sign);
void digest_of(const struct digest_sum *sum, enum tier tier, uint8_t out_digest[HASH_SIZE]);
/* Replace the salt and the value in tier hq with the leaf's k.  The record then reveals none of
 * its fields, but adds the same lanes to a sum.  The new value points into `buffer`. */
#define DIGEST_REDACTED_SIZE (8 + HASH_SIZE)
void digest_redact(const char *origin, struct change *change,
                   uint8_t buffer[DIGEST_REDACTED_SIZE]);
bool digest_is_redacted(const struct change *change);
/* The stored sum has 2,064 bytes: the lanes little-endian, then count and bytes big-endian. */
#define DIGEST_SUM_STORED_SIZE (2 * DIGEST_LANES + 16)
void digest_sum_store(const struct digest_sum *sum, uint8_t out[DIGEST_SUM_STORED_SIZE]);
void digest_sum_load(const uint8_t in[DIGEST_SUM_STORED_SIZE], struct digest_sum *out_sum);

#endif
