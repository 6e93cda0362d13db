/* SPDX-License-Identifier: MPL-2.0 */
/* custody_test.c - Test the values that HQ derives for a revoked chapter. */
#include "proto/members/custody.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <sodium.h>

static void test_each_chapter_has_its_own_key(void **state)
{
    struct sign_key hq = { .secret = { 1 } };
    struct sign_key keys[4];

    (void)state;
    custody_key(&hq, "be", &keys[0]);
    custody_key(&hq, "be", &keys[1]);
    custody_key(&hq, "lu", &keys[2]);
    hq.secret[0]++;
    custody_key(&hq, "be", &keys[3]);
    assert_memory_equal(keys[0].public_key, keys[1].public_key, KEY_SIZE);
    assert_memory_not_equal(keys[0].public_key, keys[2].public_key, KEY_SIZE);
    assert_memory_not_equal(keys[0].public_key, keys[3].public_key, KEY_SIZE);
}

static void test_sequence_numbers_jump_but_never_leap(void **state)
{
    const uint64_t forgotten = custody_first_seq(5, 1) + 100000;

    (void)state;
    assert_true(custody_first_seq(5, 2) > forgotten);
    assert_int_equal(custody_first_seq(forgotten, 1), forgotten + 65536);
    assert_true(custody_first_seq(5, UINT32_MAX) < 5 + SEQ_LEAP_MAX);
}

static int rank_of(bool custody, uint64_t dissolved)
{
    const struct roster_entry entry = {
        .code = "be", .epoch = 1, .custody = custody, .dissolved = dissolved
    };
    uint8_t bytes[512];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    roster_entry_write(&writer, &entry);
    return custody_rank(mp_writer_bytes(&writer));
}

static void test_a_dissolution_outranks_custody(void **state)
{
    (void)state;
    assert_true(rank_of(false, 7) > rank_of(true, 0));
    assert_true(rank_of(true, 0) > rank_of(false, 0));
    assert_int_equal(rank_of(true, 7), rank_of(false, 7));
    assert_int_equal(custody_rank(slice_of_text("\xc0")), rank_of(false, 0));
}

static void test_offers_of_one_member_share_a_prefix(void **state)
{
    const uint8_t member[ID_SIZE] = { 7 };
    struct transfer offers[3];

    (void)state;
    custody_offer("be", member, "lu", &offers[0]);
    custody_offer("be", member, "fr", &offers[1]);
    custody_offer("nl", member, "lu", &offers[2]);
    assert_memory_equal(offers[0].id, offers[1].id, CUSTODY_OFFER_PREFIX_SIZE);
    assert_memory_not_equal(offers[0].id, offers[1].id, ID_SIZE);
    assert_memory_not_equal(offers[0].id, offers[2].id, CUSTODY_OFFER_PREFIX_SIZE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_chapter_has_its_own_key),
        cmocka_unit_test(test_sequence_numbers_jump_but_never_leap),
        cmocka_unit_test(test_a_dissolution_outranks_custody),
        cmocka_unit_test(test_offers_of_one_member_share_a_prefix),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
