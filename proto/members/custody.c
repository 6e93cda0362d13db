/* SPDX-License-Identifier: MPL-2.0 */
/* custody.c - Compute the derived values of PROTOCOL.md, section 25. */
#include "proto/members/custody.h"

#include <sodium.h>

#define SEQ_MARGIN ((uint64_t)1 << 16)
#define SEQ_PER_HQ_EPOCH ((uint64_t)1 << 24)
#define SEQ_JUMP_MAX ((uint64_t)1 << 31)

void custody_key(const struct sign_key *hq_key, const char *code, struct sign_key *out_key)
{
    uint8_t input[TAG_SIZE + CODE_SIZE + crypto_sign_SEEDBYTES] = "chapterd keep 1";
    uint8_t seed[crypto_sign_SEEDBYTES];

    (void)slice_copy_text(slice_of_text(code), (char *)input + TAG_SIZE, CODE_SIZE);
    memcpy(input + TAG_SIZE + CODE_SIZE, hq_key->secret, crypto_sign_SEEDBYTES);
    crypto_generichash(seed, sizeof seed, input, sizeof input, NULL, 0);
    crypto_sign_seed_keypair(out_key->public_key, out_key->secret, seed);
    sodium_memzero(input, sizeof input);
    sodium_memzero(seed, sizeof seed);
}

uint64_t custody_first_seq(uint64_t last, uint64_t hq_epoch)
{
    const uint64_t of_epoch = hq_epoch * SEQ_PER_HQ_EPOCH;

    if (of_epoch < last + SEQ_MARGIN)
        return last + SEQ_MARGIN;
    return of_epoch < last + SEQ_JUMP_MAX ? of_epoch : last + SEQ_JUMP_MAX;
}

int custody_rank_of(const struct roster_entry *entry)
{
    return entry->dissolved != 0 ? 2 : entry->custody;
}

int custody_rank(struct slice entry)
{
    struct roster_entry read;

    return roster_entry_read(entry, &read) == OK
               ? (read.state == CHAPTER_REVOKED) + custody_rank_of(&read)
               : 0;
}

void custody_offer(const char *dissolved, const uint8_t member[ID_SIZE], const char *to,
                   struct transfer *out_offer)
{
    uint8_t input[TAG_SIZE + CODE_SIZE + ID_SIZE] = "chapterd into 1";
    struct transfer offer = { .from = "hq" };

    (void)slice_copy_text(slice_of_text(dissolved), offer.dissolved, CODE_SIZE);
    (void)slice_copy_text(slice_of_text(to), offer.to, CODE_SIZE);
    memcpy(offer.member, member, ID_SIZE);
    memcpy(input + TAG_SIZE, offer.dissolved, CODE_SIZE);
    memcpy(input + TAG_SIZE + CODE_SIZE, member, ID_SIZE);
    crypto_generichash(offer.id, ID_SIZE, input, sizeof input, NULL, 0);
    transfer_mark_id(&offer);
    *out_offer = offer;
}
