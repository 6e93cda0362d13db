/* SPDX-License-Identifier: MPL-2.0 */
/* vector_custody.h - Make and check the examples of a dissolved chapter's records. */
#ifndef CHAPTERD_TESTS_VECTOR_CUSTODY_H
#define CHAPTERD_TESTS_VECTOR_CUSTODY_H

#include "proto/members/custody.h"
#include "tests/unit/vector_forms.h"
#include "tests/unit/vector_governance.h"

static inline void make_dissolved_entry(struct vector *vector)
{
    struct roster_entry entry = sample_get()->entries[1];
    struct mp_writer writer;
    struct sign_key key;

    custody_key(&sample_get()->hq, entry.code, &key);
    memcpy(entry.former_key, entry.sign_key, KEY_SIZE);
    memcpy(entry.sign_key, key.public_key, KEY_SIZE);
    count_up(0x50, entry.closed_hash, HASH_SIZE);
    memcpy(entry.into, "lu", 3);
    entry.state = CHAPTER_REVOKED;
    entry.custody = true;
    entry.dissolved = 1767225600;
    entry.former_epoch = 1;
    entry.former_seq = entry.closed_seq = 5;
    entry.until_epoch = entry.epoch = 2;
    entry.until_seq = custody_first_seq(5, 1) + 1;
    begin_bytes(vector, &writer);
    roster_entry_write(&writer, &entry);
    end_bytes(vector, &writer);
}

static inline void check_dissolved_entry(const struct vector *vector)
{
    struct roster_entry entry;

    assert_int_equal(roster_entry_read(vector_bytes(vector), &entry), OK);
    assert_true(entry.custody && entry.dissolved == 1767225600);
    assert_string_equal(entry.into, "lu");
    assert_int_equal(entry.until_seq, (1 << 24) + 1);
}

static inline void make_transfer_dissolved(struct vector *vector)
{
    static randombytes_implementation fixed = { .buf = fixed_random };
    uint8_t box[TRANSFER_SEALED_MAX];
    uint8_t secret[KEY_SIZE];
    uint8_t member[ID_SIZE];
    struct transfer offer;
    struct shelved record;

    custody_offer("fr", sample_get()->changes[ZOE_CHANGED].id, "lu", &offer);
    offer.state = TRANSFER_RELEASED;
    offer.since = 1767225600;
    begin_shelved(&record, RECORD_TRANSFER);
    memcpy(record.change.id, offer.id, ID_SIZE);
    count_up(0xe0, secret, KEY_SIZE);
    crypto_scalarmult_base(offer.key, secret);
    randombytes_set_implementation(&fixed);
    assert_int_equal(
        transfer_seal(&offer, sample_get()->federation, slice_of_text(SAMPLE_MOVER), box), OK);
    randombytes_set_implementation(&randombytes_sysrandom_implementation);
    transfer_write(&record.value[TIER_FEDERATION], &offer, "hq");
    end_shelved(vector, &record);
    transfer_new_member(&offer, member);
    vector_state_hex(vector, "id of the member at lu", member, ID_SIZE);
    vector_state_hex(vector, "secret key of lu", secret, KEY_SIZE);
}

static inline void check_transfer_dissolved(const struct vector *vector)
{
    const struct change change = read_shelved(vector);
    struct transfer offer;

    assert_true(transfer_read(&change, "hq", &offer) && offer.state == TRANSFER_RELEASED);
    assert_string_equal(offer.dissolved, "fr");
}

#endif
