/* SPDX-License-Identifier: MPL-2.0 */
/* transfer_test.c - the records and the box of a move, and which step follows from what. */
#include "daemon/core/transfer.h"

#include <setjmp.h>
#include <sodium.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static const uint8_t federation[HASH_SIZE] = { 7 };
static uint8_t box[TRANSFER_SEALED_MAX], plain[TRANSFER_PLAIN_MAX], secret[KEY_SIZE];

static struct transfer sealed_transfer(void)
{
    struct transfer transfer = { .from = "fr", .to = "lu", .state = TRANSFER_OFFERED };

    transfer_mark_id(&transfer);
    crypto_box_keypair(transfer.key, secret);
    assert_int_equal(
        transfer_seal(&transfer, federation, slice_of_text("\x81\xa4name\xa1Z"), box), OK);
    return transfer;
}

static bool opens(struct transfer transfer)
{
    struct slice fields;

    return transfer_open(&transfer, federation, secret, plain, &fields);
}

static bool reads(struct transfer transfer, const char *writer_code, const char *reader_code)
{
    uint8_t bytes[RECORD_SIZE_MAX];
    struct change change = { .seq = 1 };
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    transfer_write(&writer, &transfer, writer_code);
    assert_int_equal(writer.status, OK);
    change.value[TIER_FEDERATION] = mp_writer_bytes(&writer);
    memcpy(change.id, transfer.id, ID_SIZE);
    return transfer_read(&change, reader_code, &transfer);
}

static void test_a_box_is_of_one_move(void **state)
{
    struct transfer transfer = sealed_transfer();

    (void)state;
    assert_true(opens(transfer));
    assert_int_equal(transfer.sealed.size, TRANSFER_PADDING + crypto_box_SEALBYTES);
    for (size_t i = 0; i < transfer.sealed.size; i++) {
        box[i] ^= 1;
        assert_false(opens(transfer));
        box[i] ^= 1;
    }
    transfer.id[5] ^= 1;
    assert_false(opens(transfer));
    transfer = sealed_transfer();
    memcpy(transfer.from, "qc", 3);
    assert_false(opens(transfer));
    assert_false(reads(transfer, "qc", "qc")); /* nor is the id one of qc's */
    memset(transfer.key, 0, KEY_SIZE);
    assert_int_equal(transfer_seal(&transfer, federation, slice_of_text("\x80"), box), INVALID);
}

static void test_the_sender_opens_its_box(void **state)
{
    const struct slice sent = slice_of_text("\x81\xa4name\xa1Z");
    struct transfer transfer = sealed_transfer();
    uint8_t sender[KEY_SIZE] = { 1 };
    uint8_t first[KEY_SIZE];
    struct slice fields;

    (void)state;
    assert_int_equal(transfer_seal_reopenable(&transfer, federation, sender, sent, box), OK);
    memcpy(first, box, KEY_SIZE);
    assert_int_equal(transfer_seal_reopenable(&transfer, federation, sender, sent, box), OK);
    assert_memory_not_equal(first, box, KEY_SIZE); /* the one-time key */
    assert_int_equal(
        crypto_box_seal_open(plain, box, transfer.sealed.size, transfer.key, secret), 0);
    assert_true(transfer_reopen(&transfer, federation, sender, plain, &fields));
    assert_true(slice_equal(fields, sent));
    sender[5] ^= 1;
    assert_false(transfer_reopen(&transfer, federation, sender, plain, &fields));
}

static void test_the_largest_fits_a_record(void **state)
{
    struct transfer transfer = sealed_transfer();

    (void)state;
    memset(transfer.from, 'a', CODE_SIZE - 1);
    memset(transfer.to, 'b', CODE_SIZE - 1);
    transfer_mark_id(&transfer);
    transfer.salt[0] = 1;
    transfer.since = transfer.asked_ms = UINT64_MAX;
    transfer.without = slice_of(plain, TRANSFER_WITHOUT_MAX * TRANSFER_NAME_HASH_SIZE);
    assert_int_equal(
        transfer_seal(&transfer, federation, slice_of(plain, TRANSFER_FIELDS_MAX + 1), box),
        TOO_LARGE);
    assert_int_equal(
        transfer_seal(&transfer, federation, slice_of(plain, TRANSFER_FIELDS_MAX), box), OK);
    assert_true(reads(transfer, transfer.from, transfer.from));
}

static void test_each_says_only_its_own(void **state)
{
    struct transfer transfer = sealed_transfer();

    (void)state;
    transfer.why = WHY_UNFIT;
    for (transfer.state = TRANSFER_NONE; transfer.state < TRANSFER_STATES; transfer.state++) {
        const bool new_alone =
            transfer.state == TRANSFER_TAKEN || transfer.state == TRANSFER_ARRIVED;

        assert_int_equal(reads(transfer, "fr", "fr"),
                         transfer.state != TRANSFER_NONE && !new_alone);
        assert_int_equal(reads(transfer, "lu", "lu"),
                         new_alone || transfer.state == TRANSFER_REFUSED);
        assert_false(reads(transfer, "lu", "qc") || reads(transfer, "lu", "fr"));
    }
    transfer = sealed_transfer();
    memcpy(transfer.to, "fr", 3);
    transfer_mark_id(&transfer);
    assert_false(reads(transfer, "fr", "fr"));
    assert_string_equal(transfer_state_name(TRANSFER_RELEASED), "released");
    assert_string_equal(transfer_why_name(WHY_DECLINED), "declined");
}

static void test_for_and_without(void **state)
{
    struct transfer transfer = sealed_transfer();
    uint8_t hashes[2][TRANSFER_NAME_HASH_SIZE];

    (void)state;
    assert_true(transfer_leaves_out(&transfer, slice_of_text("external_id")));
    assert_false(transfer_leaves_out(&transfer, slice_of_text("notes")));
    transfer_hash_name(&transfer, slice_of_text("shoe"), hashes[0]);
    transfer_hash_name(&transfer, slice_of_text("notes"), hashes[1]);
    transfer.without = slice_of(hashes, sizeof hashes);
    assert_true(transfer_leaves_out(&transfer, slice_of_text("notes")));
    assert_false(transfer_leaves_out(&transfer, slice_of_text("note")));
    assert_true(reads(transfer, "fr", "fr"));
    transfer.without.size--;
    assert_false(reads(transfer, "fr", "fr"));

    transfer = sealed_transfer();
    memcpy(transfer.dissolved, "be", 3);
    assert_false(reads(transfer, "fr", "fr"));
    memcpy(transfer.from, "hq", 3);
    transfer_mark_id(&transfer);
    assert_true(reads(transfer, "hq", "hq"));
}

enum {
    AT_OLD = 1,
    AT_NEW = 2,
    REKEYED = 4,
    STALE = 8,
    REVOKED = 16,
    MIDNIGHT = 32,
    LATE = 64,
    UNANSWERED = 128,
    BEHIND = 256,
    WEEKS = 512,
    DAMAGED = 1024,
    DISSOLVED = 2048
};

static struct transfer_view transfer_view_of(enum transfer_state old, enum transfer_state new,
                                             unsigned how)
{
    return (struct transfer_view){
        .old = { .state = old,
                 .seq = 9,
                 .asked_ms = 1000,
                 .dissolved = { how & DISSOLVED ? 'b' : '\0' } },
        .new = { .state = new, .answers = how & UNANSWERED ? 8 : 9 },
        .is_at_old = how & AT_OLD,
        .is_at_new = how & AT_NEW,
        .key_fits = !(how & REKEYED),
        .other_current = !(how & STALE),
        .other_revoked = how & REVOKED,
        .other_seq = how & BEHIND ? 3 : 9,
        .damaged = how & DAMAGED,
        .day_is_near = how & MIDNIGHT,
        .now_ms = how & WEEKS ? TRANSFER_REFUSAL_SHOWN_S * 1000
                              : 1000 + TRANSFER_HEARD_MS + !!(how & LATE),
    };
}

#define OLD(old, new, how, step)                                                               \
    { transfer_next_at_old, TRANSFER_##old, TRANSFER_##new, how, STEP_##step }
#define NEW(old, new, how, step)                                                               \
    { transfer_next_at_new, TRANSFER_##old, TRANSFER_##new, how, STEP_##step }

static void test_steps(void **state)
{
    static const struct {
        enum transfer_step (*next)(const struct transfer_view *view);
        enum transfer_state old, new;
        unsigned how;
        enum transfer_step step;
    } rows[] = {
        OLD(OFFERED, NONE, AT_OLD, WAIT),
        OLD(OFFERED, TAKEN, 0, END),
        OLD(OFFERED, TAKEN, DAMAGED, WAIT),
        OLD(OFFERED, TAKEN, AT_OLD, RELEASE),
        OLD(OFFERED, TAKEN, AT_OLD | LATE, ASK),
        OLD(OFFERED, TAKEN, AT_OLD | UNANSWERED, WAIT),
        OLD(OFFERED, TAKEN, AT_OLD | STALE, WAIT),
        OLD(OFFERED, TAKEN, AT_OLD | MIDNIGHT, WAIT),
        OLD(OFFERED, TAKEN, AT_OLD | REKEYED, SEAL_ANEW),
        OLD(OFFERED, ARRIVED, AT_OLD | AT_NEW | STALE, RELEASE),
        OLD(OFFERED, NONE, AT_OLD | AT_NEW, RELEASE),
        OLD(OFFERED, REFUSED, AT_OLD, NOTE_REFUSAL),
        OLD(RELEASED, TAKEN, 0, WAIT),
        OLD(RELEASED, NONE, 0, WAIT),
        OLD(RELEASED, TAKEN, REKEYED, SEAL_ANEW),
        OLD(RELEASED, TAKEN, REVOKED, NOTE_REFUSAL),
        OLD(RELEASED, REFUSED, 0, NOTE_REFUSAL),
        OLD(RELEASED, TAKEN, AT_OLD, NOTE_RETURN),
        OLD(RELEASED, ARRIVED, 0, END),
        OLD(RELEASED, TAKEN, AT_NEW, WAIT),
        OLD(RELEASED, TAKEN, AT_NEW | REVOKED, END),
        OLD(WITHDRAWN, TAKEN, AT_OLD, WAIT),
        OLD(WITHDRAWN, ARRIVED, AT_OLD | AT_NEW, WAIT),
        OLD(WITHDRAWN, ARRIVED, AT_NEW, END),
        OLD(REFUSED, NONE, AT_OLD, WAIT),
        OLD(REFUSED, NONE, AT_OLD | WEEKS, END),
        NEW(OFFERED, TAKEN, AT_OLD, WAIT),
        NEW(OFFERED, TAKEN, AT_OLD | UNANSWERED, ANSWER),
        NEW(OFFERED, TAKEN, AT_OLD | REVOKED, END),
        NEW(RELEASED, TAKEN, 0, TAKE_IN),
        NEW(RELEASED, TAKEN, REVOKED, TAKE_IN),
        NEW(RELEASED, TAKEN, REKEYED, WAIT),
        NEW(RELEASED, REFUSED, 0, WAIT),
        NEW(RELEASED, ARRIVED, 0, WAIT),
        NEW(RELEASED, ARRIVED, AT_NEW | UNANSWERED, WAIT),
        NEW(RELEASED, ARRIVED, AT_NEW | DISSOLVED, WAIT),
        NEW(RELEASED, ARRIVED, AT_NEW | DISSOLVED | UNANSWERED, TAKE_IN),
        NEW(RELEASED, ARRIVED, DISSOLVED | UNANSWERED, WAIT),
        NEW(NONE, TAKEN, BEHIND, WAIT),
        NEW(NONE, TAKEN, DAMAGED, WAIT),
        NEW(NONE, ARRIVED, AT_NEW, END),
        NEW(WITHDRAWN, TAKEN, AT_OLD, END),
        NEW(WITHDRAWN, ARRIVED, AT_OLD | AT_NEW, WAIT),
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const struct transfer_view view =
            transfer_view_of(rows[i].old, rows[i].new, rows[i].how);

        if (rows[i].next(&view) != rows[i].step)
            fail_msg("row %zu: step %d", i, (int)rows[i].next(&view));
        assert_int_equal(transfer_waits(&view), rows[i].new == TRANSFER_NONE &&
                                                    rows[i].old != TRANSFER_REFUSED &&
                                                    !(rows[i].how & AT_NEW));
    }
}

/* Decide the step of accepted transfer number `id`, which itself asked at asked_ms. */
static enum transfer_step step_of(struct transfer_contact *contact, uint8_t id,
                                  uint64_t asked_ms, uint64_t now_ms, unsigned how)
{
    struct transfer_view view =
        transfer_view_of(TRANSFER_OFFERED, TRANSFER_TAKEN, AT_OLD | how);
    enum transfer_step step;

    view.old.id[0] = id;
    view.old.asked_ms = asked_ms;
    view.now_ms = now_ms;
    transfer_contact_read(contact, &view);
    step = transfer_next_at_old(&view);
    assert_int_equal(transfer_contact_note(contact, &view, step),
                     step == STEP_RELEASE && asked_ms != 0);
    return step;
}

static void test_one_answer_serves_many(void **state)
{
    struct transfer_contact contact = { .is_asking = false };

    (void)state;
    assert_int_equal(step_of(&contact, 1, 0, 1000, 0), STEP_ASK);
    assert_int_equal(step_of(&contact, 1, 1000, 1001, UNANSWERED), STEP_WAIT);
    assert_int_equal(step_of(&contact, 2, 0, 1002, 0), STEP_WAIT);
    assert_int_equal(step_of(&contact, 1, 1000, 1100, 0), STEP_RELEASE);
    for (int i = 1; i < TRANSFER_RELEASES_MAX; i++)
        assert_int_equal(step_of(&contact, 2, 0, 1200, 0), STEP_RELEASE);
    assert_int_equal(step_of(&contact, 2, 0, 2000, 0), STEP_ASK);
    assert_int_equal(step_of(&contact, 2, 2000, 2100, 0), STEP_RELEASE);
    assert_int_equal(step_of(&contact, 3, 0, 2001 + TRANSFER_HEARD_MS, 0), STEP_ASK);
    assert_int_equal(step_of(&contact, 4, 0, 8000 + TRANSFER_ASK_AGAIN_MS, 0), STEP_ASK);
}

static void test_a_slow_link_gets_more_time(void **state)
{
    const uint64_t round_trip_ms = 3 * TRANSFER_HEARD_MS;
    struct transfer_contact contact = { .is_asking = false };
    uint64_t now_ms = 1000;

    (void)state;
    assert_int_equal(step_of(&contact, 1, 0, now_ms, 0), STEP_ASK);
    for (int late = 0; late < 4; late++, now_ms += round_trip_ms)
        assert_int_equal(step_of(&contact, 1, now_ms, now_ms + round_trip_ms, 0), STEP_ASK);
    assert_int_equal(step_of(&contact, 1, now_ms, now_ms + round_trip_ms, 0), STEP_RELEASE);
    assert_int_equal(transfer_patience_ms(100), TRANSFER_HEARD_MAX_MS);
    assert_int_equal(step_of(&contact, 2, 0, 900000, 0), STEP_ASK);
    assert_int_equal(step_of(&contact, 2, 900000, 900100, 0), STEP_RELEASE);
    assert_int_equal(transfer_patience_ms(contact.late), TRANSFER_HEARD_MS);
}

static void test_hq_leaves_a_dissolution_alone(void **state)
{
    struct transfer_view view = transfer_view_of(TRANSFER_RELEASED, TRANSFER_REFUSED, 0);

    (void)state;
    memcpy(view.old.dissolved, "be", 3);
    assert_int_equal(transfer_next_at_old(&view), STEP_WAIT);
}

static void test_a_merge_names_the_member(void **state)
{
    struct transfer transfer = { .from = "fr",
                                 .to = "lu",
                                 .state = TRANSFER_TAKEN,
                                 .answers = 1,
                                 .merges = true,
                                 .into = { 0x90, 7 } };
    uint8_t bytes[RECORD_SIZE_MAX];
    struct change change = { .seq = 1 };
    struct mp_writer writer;
    struct transfer read;

    (void)state;
    transfer_mark_id(&transfer);
    mp_writer_init(&writer, bytes, sizeof bytes);
    transfer_write(&writer, &transfer, "lu");
    change.value[TIER_FEDERATION] = mp_writer_bytes(&writer);
    memcpy(change.id, transfer.id, ID_SIZE);
    assert_true(transfer_read(&change, "lu", &read));
    assert_true(read.merges);
    assert_memory_equal(read.into, transfer.into, ID_SIZE);
}

/* Without "hq_version" or "hq_link", the same names are custom fields. */
static void test_fields_of_a_link(void **state)
{
    struct slice values[TIERS_ALL] = { SLICE_NONE };

    (void)state;
    assert_false(transfer_is_link_field(values, slice_of_text("hq_id")));
    assert_false(transfer_is_link_field(values, slice_of_text("home")));
    values[TIER_HQ] = slice_of_text("\x81\xaahq_version\xa1"
                                    "7");
    assert_true(transfer_is_link_field(values, slice_of_text("home")));
    values[TIER_FEDERATION] = slice_of_text("\x81\xa7hq_link\xa4home");
    assert_true(transfer_is_link_field(values, slice_of_text("hq_id")));
    assert_false(transfer_is_link_field(values, slice_of_text("home")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_box_is_of_one_move),
        cmocka_unit_test(test_the_sender_opens_its_box),
        cmocka_unit_test(test_the_largest_fits_a_record),
        cmocka_unit_test(test_each_says_only_its_own),
        cmocka_unit_test(test_steps),
        cmocka_unit_test(test_for_and_without),
        cmocka_unit_test(test_one_answer_serves_many),
        cmocka_unit_test(test_a_slow_link_gets_more_time),
        cmocka_unit_test(test_hq_leaves_a_dissolution_alone),
        cmocka_unit_test(test_a_merge_names_the_member),
        cmocka_unit_test(test_fields_of_a_link),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
