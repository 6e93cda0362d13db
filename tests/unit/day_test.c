/* SPDX-License-Identifier: MPL-2.0 */
/* day_test.c - certificates, tallies and rolls: no changed byte, and no signed lie, is
 * taken. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/day_samples.h"

static struct certificate certificate;
static struct sample_day made;
static uint8_t bytes[4096];

static size_t write_certificate(void)
{
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    sample_day_write_certificate(&made, &writer);
    sample_day_init(&made);
    return writer.size;
}

static int begin(void **state)
{
    (void)state;
    sample_day_init(&made);
    return 0;
}

static void refuses_each_changed_bit_of_a_certificate(void **state)
{
    const size_t size = write_certificate();

    (void)state;
    assert_null(certificate_check(slice_of(bytes, size), &certificate));
    assert_non_null(certificate_check(slice_of(bytes, size + 1), &certificate));
    for (size_t bit = 0; bit < 8 * size; bit++) {
        bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
        assert_non_null(certificate_check(slice_of(bytes, size), &certificate));
        bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
        assert_non_null(certificate_check(slice_of(bytes, bit / 8), &certificate));
    }
}

static void assert_problem(const char *part)
{
    const char *problem = certificate_check(slice_of(bytes, write_certificate()), &certificate);

    if (problem == NULL || strstr(problem, part) == NULL)
        fail_msg("\"%s\" is not said: %s", part, problem == NULL ? "valid" : problem);
}

static void refuses_what_hq_signed_wrongly(void **state)
{
    (void)state;
    made.day.result.active[2]++;
    assert_problem("do not add up");
    made.day.result.active[2] = UINT32_MAX;
    assert_problem("result is malformed");
    made.day.result.terms.currency[0] = 'e';
    assert_problem("result is malformed");
    made.day.result.count--;
    assert_problem("not the ones that HQ signed");
    made.records[2].tally.date++;
    assert_problem("another federation or date");
    made.records[2].tally.federation[0]++;
    assert_problem("another federation or date");
    memcpy(made.records[2].tally.code, "hq", 3);
    assert_problem("twice");
    made.keys[0] = NULL;
    assert_problem("member count has an invalid signature");
    made.keys[2] = made.keys[0];
    assert_problem("two chapters");
    made.keys[1] = &sample_get()->recovery;
    assert_problem("HQ's own member count");
    made.succeeded_by = &sample_get()->fr;
    assert_problem("old and the new key");
    made.succession.until_seq++;
    assert_problem("does not belong");
    made.succession.code[1] = 'x';
    assert_problem("does not belong");
    made.succession.federation[0]++;
    assert_problem("does not belong");
    made.succeeded_by = &sample_get()->recovery;
    assert_null(certificate_check(slice_of(bytes, write_certificate()), &certificate));
}

static void refuses_each_changed_bit_of_a_tally(void **state)
{
    struct tally_record read;
    struct mp_writer writer;

    (void)state;
    mp_writer_init(&writer, bytes, sizeof bytes);
    tally_record_write(&writer, &made.records[0], made.keys[0]);
    for (size_t bit = 8; bit < 8 * writer.size; bit++) { /* a map may have more keys */
        bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
        assert_false(tally_record_read(mp_writer_bytes(&writer), &read) == OK &&
                     tally_verify(read.envelope, made.keys[0]->public_key) == OK);
        bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
    }
}

static void a_tally_of_all_countries_is_one_record(void **state)
{
    static uint8_t value[RECORD_SIZE_MAX];
    struct tally_record *record = &made.records[0];
    struct member_facts facts = { .status = MEMBER_ACTIVE };
    struct tally_record read;
    struct mp_writer writer;
    char code[3];

    (void)state;
    for (size_t i = 0; i < COUNTRIES; i++) {
        memcpy(facts.country, figures_country_code(i, code), 2);
        for (facts.kind = KIND_NONE; facts.kind < KIND_COUNT; facts.kind++)
            figures_add(&record->figures, &facts, 100000);
    }
    record->waiting = 7;
    record->open_question = true;
    record->in_review = 3;
    record->private_dates = true;
    record->has_past_grace = true;
    record->past_grace = 5;
    record->chapters = slice_of_text("\x91\xa2hq");
    mp_writer_init(&writer, value, sizeof value);
    tally_record_write(&writer, record, made.keys[0]);
    assert_true(mp_valid(mp_writer_bytes(&writer)));
    assert_int_equal(tally_record_read(mp_writer_bytes(&writer), &read), OK);
    assert_memory_equal(&read.figures, &record->figures, sizeof read.figures);
    assert_int_equal(read.waiting, 7);
    assert_true(read.open_question);
    assert_int_equal(read.in_review, 3);
    assert_true(read.private_dates);
    assert_true(read.has_past_grace);
    assert_int_equal(read.past_grace, 5);
}

static enum status write_and_read(struct day *out)
{
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    day_write(&writer, &made.day, &made.next);
    return day_read(mp_writer_bytes(&writer), out);
}

static void a_certificate_signs_the_members(void **state)
{
    static uint8_t file[2 * sizeof bytes];
    struct mp_writer writer;
    struct day day;

    (void)state;
    made.day.result.linked = 1;
    made.day.closed_s = 99;
    mp_writer_init(&writer, bytes, sizeof bytes);
    sample_day_write_certificate(&made, &writer);
    const size_t size = writer.size;

    mp_writer_init(&writer, file, sizeof file);
    mp_write_array(&writer, 3);
    mp_write_uint(&writer, CERTIFICATE_MEMBERS_VERSION);
    mp_write_bin(&writer, bytes, size);
    const size_t first = writer.size;

    assert_int_equal(write_and_read(&day), OK);
    assert_int_equal(day.closed_s, 99);
    mp_write_bin(&writer, day.size.data, day.size.size);
    assert_null(certificate_check(mp_writer_bytes(&writer), &certificate));
    assert_int_equal(day_result_members(&certificate.result), kinds_sum(day.result.active) - 1);
    for (size_t at = first; at < writer.size; at++) {
        file[at] ^= 1;
        assert_non_null(certificate_check(mp_writer_bytes(&writer), &certificate));
        file[at] ^= 1;
    }
    memset(day.result.active, 0, sizeof day.result.active);
    assert_int_equal(day_size_verify(day.size, day.envelope, made.next.public_key, &day.result),
                     INVALID);
}

static void ignores_linked_countries_that_do_not_fit(void **state)
{
    const struct member_facts french = { .kind = KIND_INDIVIDUAL,
                                         .status = MEMBER_ACTIVE,
                                         .country = { 'F', 'R' } };
    struct tally_record record = { .tally = made.records[0].tally,
                                   .claimed.known = true,
                                   .stale_list = true };
    struct breakdown_line *line = breakdown_line_of(&record.claimed, "");
    struct tally_record read;
    struct mp_writer writer;

    (void)state;
    figures_add(&record.figures, &french, 5);
    breakdown_line_add(line, 0, HQ_LINK_NONE, (struct breakdown_part){ 3, 2 });
    breakdown_line_add(line, 0, HQ_LINK_HOME, (struct breakdown_part){ 2, 1 });
    for (uint32_t linked = 1; linked <= 6; linked++) {
        figures_add(&record.linked, &french, 1);
        mp_writer_init(&writer, bytes, sizeof bytes);
        tally_record_write(&writer, &record, made.keys[0]);
        assert_int_equal(tally_record_read(mp_writer_bytes(&writer), &read), OK);
        assert_int_equal(read.linked.by_country[figures_country("FR")][0], linked == 2 ? 2 : 0);
        assert_true(read.stale_list);
    }
    assert_int_equal(breakdown_line_expired(line), 2);
    breakdown_keep_expired(&record.claimed);
    assert_int_equal(line->active[0], 3);
}

static void reads_days(void **state)
{
    struct day day;

    (void)state;
    memcpy(made.day.tallies[2].code, "be", 3);
    assert_int_equal(write_and_read(&day), INVALID);
    made.day.result.terms.currency[2] = 'r';
    assert_int_equal(write_and_read(&day), INVALID);
    made.day.closed = false;
    assert_int_equal(write_and_read(&day), OK); /* a count date, but without dues */
    assert_string_equal(day.result.terms.currency, "");
    made.day.result.terms.currency[0] = '\0';
    assert_int_equal(write_and_read(&day), OK);
    assert_true(!day.closed && day.result.terms.date == SAMPLE_DATE);
    made.day.result.terms.date = DATE_MAX + 1;
    assert_int_equal(write_and_read(&day), INVALID);
    assert_int_equal(day_read(slice_of_text("\xc0"), &day), INVALID);
}

/* RFC 6962, 2.1, as it is written there. */
static void tree_hash(size_t first, size_t size, uint8_t out[HASH_SIZE])
{
    uint8_t node[1 + 2 * HASH_SIZE] = "\0chapterd roll 1\0\1";
    size_t left = 1;

    if (size <= 1) {
        fill_from(node + 18, ROLL_TOKEN_SIZE, (uint8_t)first);
        crypto_hash_sha256(out, node, size * (18 + ROLL_TOKEN_SIZE));
        return;
    }
    while (2 * left < size)
        left *= 2;
    node[0] = 1;
    tree_hash(first, left, node + 1);
    tree_hash(first + left, size - left, node + 1 + HASH_SIZE);
    crypto_hash_sha256(out, node, sizeof node);
}

static void a_line_proves_its_own_number_alone(void **state)
{
    uint8_t wanted[HASH_SIZE];
    uint8_t root[HASH_SIZE];
    struct roll_line line;

    (void)state;
    for (size_t size = 0; size < 35; size++) {
        tree_hash(0, size, wanted);
        sample_roll(size, 0, &line, root);
        assert_memory_equal(root, wanted, HASH_SIZE);
        for (size_t index = 0; index < size; index++) {
            sample_roll(size, index, &line, root);
            for (line.number = 0; line.number <= size + 1; line.number++)
                assert_int_equal(roll_line_proves(&line, size, root), line.number == index + 1);
        }
    }
}

static void refuses_each_changed_byte_of_a_line(void **state)
{
    char text[ROLL_LINE_SIZE + 1];
    uint8_t root[HASH_SIZE];
    struct roll_line line;
    struct slice whole;

    (void)state;
    sample_roll(11, 4, &line, root);
    roll_line_format(&line, text);
    whole = slice_of_text(text);
    for (size_t at = 0; at < whole.size; at++)
        for (int step = 1; step <= 256; step++) {
            text[at] = (char)((uint8_t)text[at] + 1);
            assert_int_equal(roll_line_parse(whole, &line) == NULL &&
                                 line.date == SAMPLE_DATE && strcmp(line.code, "fr") == 0 &&
                                 roll_line_proves(&line, 11, root),
                             step == 256);
        }
    memset(text, 'A', sizeof text);
    assert_non_null(strstr(roll_line_parse(slice_of(text, sizeof text), &line), "too long"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(refuses_each_changed_bit_of_a_certificate, begin),
        cmocka_unit_test_setup(refuses_what_hq_signed_wrongly, begin),
        cmocka_unit_test_setup(refuses_each_changed_bit_of_a_tally, begin),
        cmocka_unit_test_setup(a_tally_of_all_countries_is_one_record, begin),
        cmocka_unit_test_setup(a_certificate_signs_the_members, begin),
        cmocka_unit_test_setup(ignores_linked_countries_that_do_not_fit, begin),
        cmocka_unit_test_setup(reads_days, begin),
        cmocka_unit_test(a_line_proves_its_own_number_alone),
        cmocka_unit_test(refuses_each_changed_byte_of_a_line),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
