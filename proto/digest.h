/* SPDX-License-Identifier: MPL-2.0 */
/* digest.h - Compute a hash of a whole set of records that can be updated one record at a time.
 *
 * A chapter signs this hash (the digest) after each batch of changes, once for each published
 * visibility level (tier).  The daemon, the client library and chapterd-pg recompute it to
 * verify their copies.  The algorithm is LtHash with 1,024 lanes of 16 bits.  Each record is a
 * "leaf":
 *
 *   leaf = "chapterd leaf 1\0", tier (1 byte), origin (16 bytes, NUL-padded), type (1),
 *          id (16), seq (8, big-endian), salt (16; zeros in tier federation),
 *          length (4, big-endian), value
 *   k = BLAKE2b-256(leaf)
 *   E = ChaCha20 keystream(key k, nonce 0, 2,048 bytes) as 1,024 little-endian lanes
 *   S = lane-wise sum of every leaf's E, mod 2^16
 *   D = BLAKE2b-256("chapterd sum 1\0\0", tier (1), count (8, big-endian),
 *                   S as little-endian lanes)
 *
 * A tombstone is included in S but not in the count.  See Lewi, Kim, Maykov, Weis: Securing
 * Update Propagation with Homomorphic Hashing, 2019. */
#ifndef CHAPTERD_PROTO_DIGEST_H
#define CHAPTERD_PROTO_DIGEST_H

#include "proto/lanes.h"
#include "proto/record.h"

struct digest_sum {
    uint16_t lanes[DIGEST_LANES];
    uint64_t count; /* the number of leaves, without tombstones */
    uint64_t bytes; /* the total of digest_leaf_bytes(); for quotas, not hashed */
};

/* Return the size that a leaf counts toward a quota: its value plus 64 bytes. */
uint64_t digest_leaf_bytes(enum tier tier, const struct change *change);
void digest_sum_clear(struct digest_sum *sum);
/* Add a record to the sum, or subtract it.  change->tiers must include tier. */
void digest_add(struct digest_sum *sum, const char *origin, enum tier tier,
                const struct change *change);
void digest_subtract(struct digest_sum *sum, const char *origin, enum tier tier,
                     const struct change *change);
/* Do the expensive half (lanes) or the cheap half (count) of those.  sign is 1 or -1. */
void digest_add_lanes(struct digest_sum *sum, const char *origin, enum tier tier,
                      const struct change *change, int sign);
void digest_add_count(struct digest_sum *sum, enum tier tier, const struct change *change,
                      int sign);
void digest_of(const struct digest_sum *sum, enum tier tier, uint8_t out_digest[HASH_SIZE]);
/* The stored sum has 2,064 bytes: the lanes little-endian, then count and bytes big-endian. */
#define DIGEST_SUM_STORED_SIZE (2 * DIGEST_LANES + 16)
void digest_sum_store(const struct digest_sum *sum, uint8_t out[DIGEST_SUM_STORED_SIZE]);
void digest_sum_load(const uint8_t in[DIGEST_SUM_STORED_SIZE], struct digest_sum *out_sum);

#endif
