/* SPDX-License-Identifier: MPL-2.0 */
/* digest.c - Compute LtHash over a feed's records (Lewi, Kim, Maykov, Weis 2019). */
#include "proto/digest.h"

#include <endian.h>
#include <sodium.h>
#include <string.h>

#define EXPANDED_SIZE (2 * DIGEST_LANES)

static void put_big_endian(uint8_t *out, uint64_t number, size_t size)
{
    for (size_t i = 0; i < size; i++)
        out[i] = (uint8_t)(number >> (8 * (size - 1 - i)));
}

void digest_parts(uint8_t *out, size_t size, struct slice a, struct slice b, struct slice c)
{
    crypto_generichash_state state;

    crypto_generichash_init(&state, NULL, 0, size);
    crypto_generichash_update(&state, a.data, a.size);
    crypto_generichash_update(&state, b.data, b.size);
    crypto_generichash_update(&state, c.data, c.size);
    crypto_generichash_final(&state, out, size);
}

void digest_sum_clear(struct digest_sum *sum)
{
    memset(sum, 0, sizeof *sum);
}

static void add_keystream(struct digest_sum *sum, const uint8_t *key, int sign)
{
    static const uint8_t nonce[crypto_stream_chacha20_NONCEBYTES] = { 0 };
    uint16_t stream[DIGEST_LANES];

    crypto_stream_chacha20((uint8_t *)stream, sizeof stream, nonce, key);
#pragma GCC unroll 8
    for (size_t i = 0; i < DIGEST_LANES; i++)
        sum->lanes[i] = (uint16_t)(sum->lanes[i] + sign * le16toh(stream[i]));
}

static void hash_leaf(const char *origin, enum tier tier, const struct change *change,
                      uint8_t out_key[HASH_SIZE])
{
    static const uint8_t tag[16] = "chapterd leaf 1";
    const struct slice value = change->value[tier];
    uint8_t lead[16 + 1 + CODE_SIZE + 1 + ID_SIZE + 8 + SALT_SIZE + 4] = { 0 };
    uint8_t *at = lead;

    ASSERT(change->tiers & 1u << tier);
    memcpy(at, tag, 16);
    at += 16;
    *at++ = (uint8_t)tier;
    memcpy(at, origin, strnlen(origin, CODE_SIZE));
    at += CODE_SIZE;
    *at++ = (uint8_t)change->type;
    memcpy(at, change->id, ID_SIZE);
    at += ID_SIZE;
    put_big_endian(at, change->seq, 8);
    at += 8;
    if (tier == TIER_HQ)
        memcpy(at, change->salt, SALT_SIZE);
    at += SALT_SIZE;
    put_big_endian(at, value.size, 4);
    digest_parts(out_key, HASH_SIZE, slice_of(lead, sizeof lead), value, SLICE_NONE);
}

/* R13.22.  A real salt is random, so it is never this one. */
static const uint8_t redacted_salt[SALT_SIZE] = "chapterd gone 1";
static const uint8_t redacted_lead[] = { 0x81, 0xa4, 'l', 'e', 'a', 'f', 0xc4, HASH_SIZE };

bool digest_is_redacted(const struct change *change)
{
    return change->value[TIER_HQ].size == DIGEST_REDACTED_SIZE &&
           memcmp(change->salt, redacted_salt, SALT_SIZE) == 0 &&
           memcmp(change->value[TIER_HQ].data, redacted_lead, sizeof redacted_lead) == 0;
}

void digest_redact(const char *origin, struct change *change,
                   uint8_t buffer[DIGEST_REDACTED_SIZE])
{
    memcpy(buffer, redacted_lead, sizeof redacted_lead);
    hash_leaf(origin, TIER_HQ, change, buffer + sizeof redacted_lead);
    memcpy(change->salt, redacted_salt, SALT_SIZE);
    change->value[TIER_HQ] = slice_of(buffer, DIGEST_REDACTED_SIZE);
}

void digest_add_lanes(struct digest_sum *sum, const char *origin, enum tier tier,
                      const struct change *change, int sign)
{
    uint8_t key[HASH_SIZE];

    if (tier == TIER_HQ && digest_is_redacted(change))
        memcpy(key, change->value[tier].data + sizeof redacted_lead, sizeof key);
    else
        hash_leaf(origin, tier, change, key);
    add_keystream(sum, key, sign);
}

uint64_t digest_leaf_bytes(enum tier tier, const struct change *change)
{
    return change->value[tier].size + 64;
}

void digest_add_count(struct digest_sum *sum, enum tier tier, const struct change *change,
                      int sign)
{
    sum->bytes += (uint64_t)sign * digest_leaf_bytes(tier, change);
    if (!value_is_removal(change->value[tier]))
        sum->count += (uint64_t)sign;
}

void digest_add(struct digest_sum *sum, const char *origin, enum tier tier,
                const struct change *change)
{
    digest_add_lanes(sum, origin, tier, change, 1);
    digest_add_count(sum, tier, change, 1);
}

void digest_subtract(struct digest_sum *sum, const char *origin, enum tier tier,
                     const struct change *change)
{
    digest_add_lanes(sum, origin, tier, change, -1);
    digest_add_count(sum, tier, change, -1);
}

bool digest_sum_equal(const struct digest_sum *a, const struct digest_sum *b)
{
    return a->count == b->count && a->bytes == b->bytes &&
           memcmp(a->lanes, b->lanes, sizeof a->lanes) == 0;
}

void digest_of(const struct digest_sum *sum, enum tier tier, uint8_t out_digest[HASH_SIZE])
{
    static const uint8_t tag[16] = "chapterd sum 1";
    uint8_t stored[DIGEST_SUM_STORED_SIZE];
    uint8_t lead[9];

    digest_sum_store(sum, stored);
    lead[0] = (uint8_t)tier;
    put_big_endian(lead + 1, sum->count, 8);
    digest_parts(out_digest, HASH_SIZE, slice_of(tag, sizeof tag), slice_of(lead, sizeof lead),
                 slice_of(stored, EXPANDED_SIZE));
}

void digest_sum_store(const struct digest_sum *sum, uint8_t out[DIGEST_SUM_STORED_SIZE])
{
    uint16_t lanes[DIGEST_LANES];

    for (size_t i = 0; i < DIGEST_LANES; i++)
        lanes[i] = htole16(sum->lanes[i]);
    memcpy(out, lanes, sizeof lanes);
    put_big_endian(out + EXPANDED_SIZE, sum->count, 8);
    put_big_endian(out + EXPANDED_SIZE + 8, sum->bytes, 8);
}

static uint64_t get_big_endian(const uint8_t *in)
{
    uint64_t value = 0;

    for (size_t i = 0; i < 8; i++)
        value = value << 8 | in[i];
    return value;
}

void digest_sum_load(const uint8_t in[DIGEST_SUM_STORED_SIZE], struct digest_sum *out_sum)
{
    memcpy(out_sum->lanes, in, sizeof out_sum->lanes);
    for (size_t i = 0; i < DIGEST_LANES; i++)
        out_sum->lanes[i] = le16toh(out_sum->lanes[i]);
    out_sum->count = get_big_endian(in + EXPANDED_SIZE);
    out_sum->bytes = get_big_endian(in + EXPANDED_SIZE + 8);
}
