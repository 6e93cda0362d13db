/* SPDX-License-Identifier: MPL-2.0 */
/* caps_test.c - Test that a fixed limit loses nothing, where real daemons reach it slowly. */
#include "tests/store/peer_fixture.h"

#include "daemon/gate/trail.h"
#include "daemon/gate/uncertain.h"
#include "daemon/hq/token_use.h"
#include "daemon/members/tiers_narrow.h"
#include "daemon/own/fields.h"
#include "daemon/own/tiers.h"
#include "daemon/records/retained.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"

/* Version 1.8.0 stored 36 numbers, and a list without a zero stood for all fields. */
static void test_earlier_notes_of_edited_fields(void **state)
{
    static const char key[] = META_UNCERTAIN "00000000-0000-0000-0000-000000000000";
    static const uint8_t id[ID_SIZE];
    struct node *node = ((struct hq *)*state)->node;

    assert_non_null(turn_write(node));
    for (uint64_t used = 35; used <= 36; used++) {
        uint8_t bytes[64];
        struct mp_writer writer;
        struct uncertain note;
        struct uncertain again;

        mp_writer_init(&writer, bytes, sizeof bytes);
        mp_write_array(&writer, 36);
        for (uint64_t i = 1; i <= 36; i++)
            mp_write_uint(&writer, i <= used ? i : 0);
        assert_ok(store_put_meta(&node->turn->txn, key, mp_writer_bytes(&writer)));
        assert_true(uncertain_get(node, id, &note));
        assert_int_equal(note.lost, 3);
        assert_int_equal(uncertain_is_settled(&note, slice_of_text("mail")), used == 36);
        assert_ok(uncertain_put(node, id, note));
        assert_true(uncertain_get(node, id, &again));
        assert_memory_equal(&again, &note, sizeof note);
    }
}

/* Write a map in which each letter of `names` is a field.  A capital has a long value. */
static struct slice map_of(const char *names, uint8_t buffer[RECORD_SIZE_MAX])
{
    uint8_t value[RECORD_SIZE_MAX / 3];
    struct mp_writer writer;

    memset(value, 'x', sizeof value);
    mp_writer_init(&writer, buffer, RECORD_SIZE_MAX);
    mp_write_map(&writer, strlen(names));
    for (const char *name = names; *name != '\0'; name++) {
        mp_write_str(&writer, slice_of(name, 1));
        mp_write_str(&writer, slice_of(value, *name < 'a' ? sizeof value : 1));
    }
    assert_ok(writer.status);
    return mp_writer_bytes(&writer);
}

/* The fields A, B, C and a belong in tier hq, and the others in tier chapter. */
static void check_narrowed(const char *const before[TIERS_ALL],
                           const char *const after[TIERS_ALL])
{
    static const struct tier_config config = { .count = 5,
                                               .choices = {
                                                   { .field = "A", .tier = TIER_HQ },
                                                   { .field = "B", .tier = TIER_HQ },
                                                   { .field = "C", .tier = TIER_HQ },
                                                   { .field = "a", .tier = TIER_HQ },
                                                   { .field = "b", .tier = TIER_CHAPTER } } };
    static uint8_t in[TIERS_ALL][RECORD_SIZE_MAX];
    static uint8_t out[TIERS_ALL][RECORD_SIZE_MAX];
    struct slice values[TIERS_ALL];
    struct slice narrowed[TIERS_ALL];

    for (int tier = 0; tier < TIERS_ALL; tier++)
        values[tier] = map_of(before[tier], in[tier]);
    assert_ok(tiers_narrow(&config, values, out, narrowed));
    for (int tier = 0; tier < TIERS_ALL; tier++)
        assert_true(slice_equal(narrowed[tier], map_of(after[tier], in[tier])));
}

static void test_a_field_that_overflows_a_tier(void **state)
{
    (void)state;
    check_narrowed((const char *[]){ "Aa", "BCb", "c" }, (const char *[]){ "", "BCa", "Abc" });
    check_narrowed((const char *[]){ "Aa", "BCb", "DE" }, (const char *[]){ "", "BCa", "DEb" });
}

static void test_every_reused_invitation_has_an_alarm(void **state)
{
    static const uint8_t keys[2][KEY_SIZE] = { { 1 }, { 2 } };
    struct hq *hq = *state;
    const size_t before = length_of(ask_ok(hq, "status", NULL, NULL, NULL, NULL), "alarms");

    for (char code[] = "ca"; code[1] < 'a' + 20; code[1]++)
        token_use_note(hq->node, code, keys[0], keys[1]);
    turns(hq, 1);
    assert_int_equal(length_of(ask_ok(hq, "status", NULL, NULL, NULL, NULL), "alarms"),
                     before + 20);
}

/* An erasure could not follow a much longer trail. */
static void test_the_fifty_first_transfer_is_refused(void **state)
{
    const struct transfer_offer offer = { .to = "fr" };
    const struct member members[] = { { .name = "Ana Roy" }, { .name = "Bo Roy" } };
    struct hq *hq = *state;
    uint8_t ids[2][ID_SIZE];

    (void)enrol(hq, "fr");
    const struct reply added = answer_to(hq, ask_put(hq, members, 2));

    for (uint8_t i = 0; i < 2; i++) {
        assert_true(
            uuid_parse(mp_map_text(element_of(added.result, "results", i), "id"), ids[i]));
        struct trail_stop stop = trail_here(hq->node, ids[i]);
        struct write_result result = { .status = OK };

        for (uint8_t moves = 0; moves < 49 + i; moves++) {
            const struct trail_stop former = { .chapter = "hq", .member = { 1, i, moves } };

            assert_ok(trail_put(hq->node, RECORD_ARRIVAL, stop.member, &former));
            stop = former;
        }
        assert_status(transfers_offer(hq->node, ids[i], &offer, &result),
                      i == 0 ? OK : REFUSED);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_earlier_notes_of_edited_fields, hq_new, hq_free),
        cmocka_unit_test(test_a_field_that_overflows_a_tier),
        cmocka_unit_test_setup_teardown(test_every_reused_invitation_has_an_alarm, hq_new,
                                        hq_free),
        cmocka_unit_test_setup_teardown(test_the_fifty_first_transfer_is_refused, hq_new,
                                        hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
