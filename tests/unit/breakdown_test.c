/* SPDX-License-Identifier: MPL-2.0 */
/* breakdown_test.c - Test figures by class: their format, dues, voters and certificates. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>

#include "tests/unit/day_samples.h"

static struct sample_day made;
static struct certificate certificate;
static uint8_t bytes[RECORD_SIZE_MAX];

static void set_rate(struct day_terms *terms, const char *name, int64_t rate)
{
    assert_true(terms_set_rate(terms, slice_of_text(name), &rate));
}

static struct slice write_day(const struct day *day)
{
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    day_write(&writer, day, &made.next);
    assert_int_equal(writer.status, OK);
    return mp_writer_bytes(&writer);
}

static void test_dues_and_voters(void **state)
{
    const struct breakdown members = { true,
                                       3,
                                       { { "", .active = { 10, 2, 1 }, .expired = { 3, 1, 0 } },
                                         { "honorary", .active = { 4, 0, 0 } },
                                         { "student", .active = { 5, 0, 1 },
                                           .expired = { 2, 0, 0 } } } };
    struct day_terms terms = { .currency = "EUR", .rates = { 100, 1000, -10 } };
    uint32_t voters[KINDS];
    struct bill bill;

    (void)state;
    set_rate(&terms, "student", 0);
    set_rate(&terms, "chapter", 7);
    assert_true(classes_set(&terms.no_vote, slice_of_text("student"), false));
    assert_true(bill_compute(&terms, &members, &bill));
    assert_int_equal(bill.amount, 14 * 100 + 2 * 1000 - 10 + 7);
    breakdown_voters(&terms, &members, voters);
    assert_memory_equal(voters, ((uint32_t[]){ 14, 2, 1 }), sizeof voters);

    terms.paid_up = true;
    assert_true(terms_set_rate(&terms, slice_of_text("student"), NULL));
    assert_true(bill_compute(&terms, &members, &bill));
    assert_int_equal(bill.amount, 14 * 100 + 1000 - 2 * 10 + 7);
    assert_int_equal(bill.not_billed, 6);
    breakdown_voters(&terms, &members, voters);
    assert_memory_equal(voters, ((uint32_t[]){ 11, 1, 1 }), sizeof voters);
}

static void test_linked_members(void **state)
{
    struct day_terms terms = { .currency = "EUR", .rates = { 100 } };
    struct breakdown members = { .known = true };
    struct breakdown twice = { .known = true };
    struct breakdown_line *line = breakdown_line_of(&members, "");
    uint32_t by_kind[KINDS];
    struct bill bill;

    (void)state;
    breakdown_line_add(line, 0, HQ_LINK_NONE, (struct breakdown_part){ 1000, 100 });
    breakdown_line_add(line, 0, HQ_LINK_ENDED, (struct breakdown_part){ 2000, 200 });
    breakdown_line_add(line, 0, HQ_LINK_HOME, (struct breakdown_part){ 40, 4 });
    breakdown_line_add(line, 0, HQ_LINK_EXTRA, (struct breakdown_part){ 9, 2 });
    for (int paid_up = 0; paid_up <= 1; paid_up++) {
        terms.paid_up = paid_up;
        assert_true(bill_compute(&terms, &members, &bill));
        assert_int_equal(bill.amount, (3040 - paid_up * 304) * 100);
        assert_int_equal(bill.not_billed, paid_up * 304);
        assert_int_equal(bill.elsewhere, 9);
        breakdown_voters(&terms, &members, by_kind);
        assert_int_equal(by_kind[0], 3000 - paid_up * 300);
    }
    assert_true(breakdown_add(&twice, &members) && breakdown_add(&twice, &members));
    assert_int_equal(breakdown_linked(&twice, by_kind), 98);
    assert_memory_equal(by_kind, ((uint32_t[]){ 98, 0, 0 }), sizeof by_kind);
}

/* Sign fr's tally, change one byte of its breakdown unless `at` is negative, and read it. */
static bool has_breakdown(ptrdiff_t at, size_t *out_size)
{
    static struct tally_record record;
    struct breakdown breakdown;
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    tally_record_write(&writer, &made.records[0], made.keys[0]);
    assert_int_equal(tally_record_read(mp_writer_bytes(&writer), &record), OK);
    *out_size = record.breakdown.size;
    if (at >= 0)
        bytes[record.breakdown.data - bytes + at] ^= 1;
    assert_int_equal(tally_record_read(mp_writer_bytes(&writer), &record), OK);
    if (tally_breakdown(&record, &breakdown).size != 0)
        return true;
    assert_true(!breakdown.known && breakdown.count == 1 && breakdown.lines[0].active[0] == 3);
    return false;
}

static void test_a_wrong_breakdown_is_missing(void **state)
{
    static const struct breakdown wrong[] = {
        { true, 1, { { "", .active = { 2 } } } },
        { true, 1, { { "", .active = { 4 } } } },
        { true, 1, { { "", .active = { 3 }, .expired = { 4 } } } },
        { true, 1, { { "", .active = { 2, 1 } } } },
        { true, 1, { { "chapter", .active = { 3 } } } },
        { true, 2, { { "b", .active = { 2 } }, { "a", .active = { 1 } } } },
        { true, 2, { { "a", .active = { 2 } }, { "a", .active = { 1 } } } }
    };
    size_t size;

    (void)state;
    sample_day_init(&made);
    sample_day_add_classes(&made);
    assert_true(has_breakdown(-1, &size));
    for (size_t at = 0; at < size; at++)
        assert_false(has_breakdown((ptrdiff_t)at, &size));
    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
        made.records[0].claimed = wrong[i];
        assert_false(has_breakdown(-1, &size));
    }
}

static void check_rates_are_not_in_the_result(struct day *day)
{
    static struct day read;
    struct day_result result;

    day_keep_rates(day, 5);
    for (int closed = 0; closed <= 1; closed++) {
        day->closed = closed;
        const struct slice value = write_day(day);

        assert_int_equal(day_read(value, &read), OK);
        assert_true(day_rates_equal(&read.result.terms, &day->result.terms));
        assert_true(day_rates_equal(&read.former[0].terms, &day->result.terms));
    }
    assert_int_equal(day_result_read(read.envelope, &result), OK);
    assert_string_equal(result.terms.currency, "");
}

static void test_a_result_has_no_rates_by_class(void **state)
{
    (void)state;
    for (int variant = 0; variant < 3; variant++) {
        sample_day_init(&made);
        made.day.result.has_supplement = true;
        made.day.result.terms.paid_up = variant == 0;
        if (variant != 0)
            set_rate(&made.day.result.terms, variant == 1 ? "chapter" : "student", 1);
        if (variant == 2)
            set_rate(&made.day.result.terms, "individual", DAY_RATE_MAX);
        check_rates_are_not_in_the_result(&made.day);
    }
}

static void test_a_result_has_no_rates_for_linked_members(void **state)
{
    static struct day read;

    (void)state;
    sample_day_init(&made);
    made.day.result.has_supplement = true;
    made.day.result.linked = 2;
    check_rates_are_not_in_the_result(&made.day);
    assert_int_equal(day_read(write_day(&made.day), &read), OK);
    assert_int_equal(read.result.linked, 2);
}

static void test_the_largest_lists_fit(void **state)
{
    struct day_terms *terms = &made.day.result.terms;
    struct tally_record *record = &made.records[0];
    char name[CLASS_NAME_SIZE];
    size_t size;

    (void)state;
    sample_day_init(&made);
    made.day.result.has_supplement = true;
    memset(&record->figures, 0, sizeof record->figures);
    record->claimed.known = true;
    for (int i = 0; i < CLASSES_MAX; i++) {
        (void)snprintf(name, sizeof name, "a-longer-name-%c", 'a' + i);
        set_rate(terms, name, -DAY_RATE_MAX);
        assert_true(classes_set(&terms->no_vote, slice_of_text(name), false));
        for (int kind = 0; kind < KINDS; kind++) {
            for (enum hq_link link = HQ_LINK_NONE; link < BREAKDOWN_LINKS; link++)
                breakdown_line_add(breakdown_line_of(&record->claimed, name), kind, link,
                                   (struct breakdown_part){ 1000000, 1000000 });
            figures_add(&record->figures,
                        &(struct member_facts){ .kind = (enum member_kind)(kind + 1),
                                                .status = MEMBER_ACTIVE },
                        3000000);
        }
    }
    assert_false(terms_set_rate(terms, slice_of_text("one-more"), &(int64_t){ 1 }));
    assert_true(has_breakdown(-1, &size));
    check_rates_are_not_in_the_result(&made.day);
}

static void test_a_share_replaces_the_linked_members(void **state)
{
    const struct breakdown own = {
        true, 1, { { "", .active = { 9 }, .home = { { 3, 0 } }, .extra = { { 2, 0 } } } }
    };
    struct breakdown billed = own;

    (void)state;
    sample_day_add_shares(&made);
    assert_true(share_apply(SLICE_NONE, "fr", false, &billed));
    assert_int_equal(breakdown_linked(&billed, NULL), 5);
    for (int variant = 0; variant < 3; variant++) {
        billed = own;
        assert_true(
            share_apply(made.shares, variant == 0 ? "lu" : "fr", variant == 1, &billed));
        assert_int_equal(billed.lines[0].active[0], 4);
        assert_int_equal(breakdown_linked(&billed, NULL), variant);
    }
    assert_false(
        share_apply(slice_of(made.shares.data, made.shares.size - 1), "fr", true, &billed));
    breakdown_by_kind((uint32_t[KINDS]){ UINT32_MAX }, &billed);
    assert_true(share_apply(made.shares, "fr", false, &billed));
    assert_int_equal(breakdown_linked(&billed, NULL), 0);
    billed.known = true; /* the sum would overflow */
    assert_false(share_apply(made.shares, "fr", false, &billed));
}

static void test_a_certificate_with_shares(void **state)
{
    struct mp_writer writer;

    (void)state;
    sample_day_init(&made);
    sample_day_add_classes(&made);
    sample_day_add_shares(&made);
    mp_writer_init(&writer, bytes, sizeof bytes);
    sample_day_write_detailed(&made, &writer);
    assert_null(certificate_check(mp_writer_bytes(&writer), &certificate));
    assert_true(slice_equal(certificate.shares, made.shares));
    bytes[writer.size - 1] ^= 1;
    assert_non_null(certificate_check(mp_writer_bytes(&writer), &certificate));
    /* Leave out the shares, and call the rest version 2. */
    bytes[0]--;
    bytes[1]--;
    writer.size -= made.shares.size + 2;
    assert_string_equal(certificate_check(mp_writer_bytes(&writer), &certificate),
                        "its rates and voting rights are not the ones that HQ signed");
}

static void test_a_detailed_certificate(void **state)
{
    struct breakdown breakdown;
    struct mp_writer writer;

    (void)state;
    sample_day_init(&made);
    sample_day_add_classes(&made);
    mp_writer_init(&writer, bytes, sizeof bytes);
    sample_day_write_detailed(&made, &writer);
    assert_null(certificate_check(mp_writer_bytes(&writer), &certificate));
    assert_true(day_rates_equal(&certificate.result.terms, &made.day.result.terms));
    assert_int_equal(certificate_breakdown(&certificate, 0, &breakdown), OK);
    assert_int_equal(breakdown.lines[0].expired[0], 1);
    assert_int_equal(certificate_breakdown(&certificate, 2, &breakdown), INVALID);

    for (size_t at = 0; at < writer.size; at += 3) {
        bytes[at] ^= 1;
        assert_non_null(certificate_check(mp_writer_bytes(&writer), &certificate));
        bytes[at] ^= 1;
    }
    /* Leave out the last two breakdowns, of which one is validly signed. */
    writer.size -= made.breakdowns[1].size + 4;
    mp_write_bin(&writer, "", 0);
    mp_write_bin(&writer, "", 0);
    assert_string_equal(certificate_check(mp_writer_bytes(&writer), &certificate),
                        "the figures by class are not the ones that HQ signed");
}

static void test_a_certificate_proves_its_linked_members(void **state)
{
    struct mp_writer writer;

    (void)state;
    for (uint32_t stated = 0; stated <= 3; stated++) {
        sample_day_init(&made);
        sample_day_add_classes(&made);
        made.records[0].claimed.lines[0].home[0].active = 1;
        made.records[0].claimed.lines[1].extra[0].active = 1;
        made.day.result.linked = stated;
        mp_writer_init(&writer, bytes, sizeof bytes);
        sample_day_write_detailed(&made, &writer);
        assert_int_equal(certificate_check(mp_writer_bytes(&writer), &certificate) == NULL,
                         stated == 2);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_dues_and_voters),
        cmocka_unit_test(test_linked_members),
        cmocka_unit_test(test_a_wrong_breakdown_is_missing),
        cmocka_unit_test(test_a_result_has_no_rates_by_class),
        cmocka_unit_test(test_a_result_has_no_rates_for_linked_members),
        cmocka_unit_test(test_the_largest_lists_fit),
        cmocka_unit_test(test_a_share_replaces_the_linked_members),
        cmocka_unit_test(test_a_certificate_with_shares),
        cmocka_unit_test(test_a_detailed_certificate),
        cmocka_unit_test(test_a_certificate_proves_its_linked_members),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
