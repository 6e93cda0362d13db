/* SPDX-License-Identifier: MPL-2.0 */
/* day_rates_test.c - Test currencies, large and former rates, and withdrawn count dates. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/currency.h"
#include "proto/members/bill.h"
#include "tests/unit/day_samples.h"

static uint8_t bytes[RECORD_SIZE_MAX];
static struct sample_day made;
static struct day read_back;

static struct slice write_day(const struct day *day)
{
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    day_write(&writer, day, &sample_get()->hq);
    assert_int_equal(writer.status, OK);
    return mp_writer_bytes(&writer);
}

static void test_currencies(void **state)
{
    (void)state;
    assert_true(currency_valid(slice_of_text("AED")));
    assert_true(currency_valid(slice_of_text("ZWL")));
    assert_false(currency_valid(slice_of_text("YEN")));
    assert_false(currency_valid(slice_of_text("eur")));
    assert_false(currency_valid(slice_of_text("EURO")));
}

static void test_an_unknown_currency_is_read(void **state)
{
    const struct day day = { .result.terms = { .date = SAMPLE_DATE,
                                               .purpose = FOR_DUES,
                                               .currency = "YEN",
                                               .rates = { 900 } } };

    (void)state;
    assert_int_equal(day_read(write_day(&day), &read_back), OK);
    assert_true(day_rates_equal(&read_back.result.terms, &day.result.terms));
}

static void test_large_rates_are_not_in_the_result(void **state)
{
    struct day_result signed_result;

    (void)state;
    for (int closed = 0; closed < 2; closed++) {
        sample_day_init(&made);
        made.day.closed = closed;
        made.day.result.has_supplement = true;
        made.day.result.terms.rates[1] = INT32_MIN;
        assert_int_equal(day_read(write_day(&made.day), &read_back), OK);
        assert_true(day_rates_equal(&read_back.result.terms, &made.day.result.terms));
    }
    assert_int_equal(day_result_read(read_back.envelope, &signed_result), OK);
    assert_string_equal(signed_result.terms.currency, "");
}

static void write_no_rates(struct mp_writer *writer)
{
    mp_write_text(writer, "rates");
    mp_write_nil(writer);
}

/* Write a declaration with its rates under `key`, and with them as former rates too. */
static struct slice write_historic(const char *key, const struct day_terms *terms)
{
    const bool is_small = strcmp(key, "rates") == 0;
    const bool is_large = strcmp(key, "large_rates") == 0;
    const bool is_first = strcmp(key, "rates") < 0;
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, is_small ? 4 : 5);
    mp_write_key_uint(&writer, "date", SAMPLE_DATE);
    mp_write_key_text(&writer, "for", "dues");
    mp_write_text(&writer, "former");
    mp_write_array(&writer, 1);
    mp_write_array(&writer, 2);
    mp_write_uint(&writer, 5);
    terms_write_rates(&writer, terms);
    if (!is_small && !is_first)
        write_no_rates(&writer);
    mp_write_text(&writer, key);
    (is_small || is_large ? terms_write_rates : terms_write_class_rates)(&writer, terms);
    if (is_first)
        write_no_rates(&writer);
    assert_int_equal(writer.status, OK);
    return mp_writer_bytes(&writer);
}

/* R23.38 */
static void test_every_form_of_the_rates_is_read(void **state)
{
    static const char *const keys[] = { "rates", "large_rates", "linked_rates", "share_rates" };
    struct day_terms terms = { .currency = "EUR", .rates = { 900, 50, 7 } };

    (void)state;
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        assert_int_equal(day_read(write_historic(keys[i], &terms), &read_back), OK);
        assert_true(day_rates_equal(&read_back.result.terms, &terms));
        assert_int_equal(read_back.former_count, 1);
        assert_true(day_rates_equal(&read_back.former[0].terms, &terms));
        terms.rates[1] = DAY_RATE_MAX;
    }
    terms.rates[1] = DAY_RATE_MAX + 1;
    assert_int_equal(day_read(write_historic("large_rates", &terms), &read_back), INVALID);
    terms.rates[1] = -DAY_RATE_MAX - 1;
    assert_int_equal(day_read(write_historic("large_rates", &terms), &read_back), INVALID);
    terms = (struct day_terms){ .currency = "EUr" };
    assert_int_equal(day_read(write_historic("rates", &terms), &read_back), INVALID);
}

static void test_a_large_rate_in_a_result_is_malformed(void **state)
{
    struct day_result result;
    uint8_t *rate;

    (void)state;
    sample_day_init(&made);
    made.day.result.terms.rates[0] = -INT32_MAX;
    assert_int_equal(day_read(write_day(&made.day), &read_back), OK);
    rate = memmem(read_back.envelope.data, read_back.envelope.size, "\xd2\x80\0\0\x01", 5);
    assert_non_null(rate);
    rate[4] = 0; /* INT32_MIN */
    assert_int_equal(day_result_read(read_back.envelope, &result), INVALID);
}

static void test_dues_never_overflow(void **state)
{
    const struct day_terms terms = { .rates = { DAY_RATE_MAX, -DAY_RATE_MAX, 0 } };

    struct breakdown members;
    struct bill bill;

    (void)state;
    breakdown_by_kind((uint32_t[]){ 7, 2, UINT32_MAX }, &members);
    assert_true(bill_compute(&terms, &members, &bill));
    assert_int_equal(bill.amount, 5 * DAY_RATE_MAX);
    breakdown_by_kind((uint32_t[]){ 5, 5, 0 }, &members);
    assert_false(bill_compute(&terms, &members, &bill));
    breakdown_by_kind((uint32_t[]){ UINT32_MAX, 0, 0 }, &members);
    assert_false(bill_compute(&terms, &members, &bill));
}

static void test_the_first_and_the_latest_rates_are_kept(void **state)
{
    struct day day = { .result.terms = {
                           .date = SAMPLE_DATE, .purpose = FOR_DUES, .currency = "EUR" } };

    (void)state;
    for (int change = 1; change <= 20; change++) {
        day_keep_rates(&day, (uint64_t)change);
        day.result.terms.rates[0] = change;
    }
    assert_int_equal(day_read(write_day(&day), &read_back), OK);
    assert_int_equal(read_back.former_count, DAY_FORMER_MAX);
    assert_int_equal(read_back.former[0].terms.rates[0], 0);
    assert_int_equal(read_back.former[1].terms.rates[0], 13);
    assert_int_equal(read_back.former[DAY_FORMER_MAX - 1].until_s, 20);
    assert_false(day_rates_equal(&read_back.former[0].terms, &read_back.result.terms));
    day.former[3].terms.currency[0] = 'e';
    assert_int_equal(day_read(write_day(&day), &read_back), OK);
    assert_int_equal(read_back.former_count, 0);
}

static void test_a_withdrawn_date_has_no_purpose(void **state)
{
    static const uint8_t date_alone[] = { 0x81, 0xa4, 'd', 'a', 't', 'e', 1 };
    struct day day = { .result.terms.date = SAMPLE_DATE, .withdrawn = true };

    (void)state;
    assert_int_equal(mp_map_get(write_day(&day), "for").size, 0);
    assert_int_equal(day_read(write_day(&day), &read_back), OK);
    assert_true(read_back.withdrawn);
    assert_int_equal(day_read(slice_of(date_alone, sizeof date_alone), &read_back), INVALID);
    day.closed = true;
    assert_int_equal(day_read(write_day(&day), &read_back), OK);
    assert_false(read_back.withdrawn);
}

static void test_a_supplement_belongs_to_one_result(void **state)
{
    (void)state;
    sample_day_init(&made);
    made.day.result.has_supplement = true;
    assert_int_equal(day_read(write_day(&made.day), &read_back), OK);
    const struct slice supplement = read_back.supplement;
    struct day_result result = read_back.result;

    assert_int_equal(day_supplement_read(supplement, read_back.envelope, &result), OK);
    assert_int_equal(day_supplement_read(supplement, slice_of_text("another"), &result),
                     INVALID);
    memcpy(result.terms.currency, "XOF", sizeof "XOF");
    assert_int_equal(day_supplement_read(supplement, read_back.envelope, &result), INVALID);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_currencies),
        cmocka_unit_test(test_an_unknown_currency_is_read),
        cmocka_unit_test(test_large_rates_are_not_in_the_result),
        cmocka_unit_test(test_every_form_of_the_rates_is_read),
        cmocka_unit_test(test_a_large_rate_in_a_result_is_malformed),
        cmocka_unit_test(test_dues_never_overflow),
        cmocka_unit_test(test_the_first_and_the_latest_rates_are_kept),
        cmocka_unit_test(test_a_withdrawn_date_has_no_purpose),
        cmocka_unit_test(test_a_supplement_belongs_to_one_result),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
