/* SPDX-License-Identifier: MPL-2.0 */
/* record_test.c - changes of records on the wire, what the census reads, and roster entries. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "proto/record.h"

static const struct slice empty_map = { (const uint8_t *)"\x80", 1 };
static const struct slice nil = { (const uint8_t *)"\xc0", 1 };

static void test_names(void **state)
{
    (void)state;
    for (int i = KIND_INDIVIDUAL; i < KIND_COUNT; i++)
        assert_int_equal(member_kind_of(slice_of_text(member_kind_name((enum member_kind)i))),
                         i);
    for (int i = MEMBER_ACTIVE; i < MEMBER_STATUS_COUNT; i++)
        assert_int_equal(
            member_status_of(slice_of_text(member_status_name((enum member_status)i))), i);
    assert_string_equal(member_kind_name(KIND_AFFILIATE), "affiliate");
    assert_string_equal(member_status_name(MEMBER_LAPSED), "lapsed");
    assert_string_equal(record_type_name(RECORD_MEMBER), "member");
    assert_string_equal(record_type_name(RECORD_CHAPTER), "chapter");
    assert_string_equal(tier_name(TIER_CHAPTER), "chapter");
    assert_null(member_kind_name(KIND_NONE));
    assert_null(member_kind_name(KIND_COUNT));
    assert_null(member_status_name(MEMBER_NONE));
    assert_null(member_status_name(MEMBER_STATUS_COUNT));
    assert_null(record_type_name((enum record_type)0));
    assert_null(record_type_name((enum record_type)200));
    assert_null(tier_name((enum tier)3));
    assert_int_equal(member_kind_of(slice_of_text("")), KIND_NONE);
    assert_int_equal(member_kind_of(slice_of_text("Individual")), KIND_NONE);
    assert_int_equal(member_status_of(slice_of_text("activ")), MEMBER_NONE);
}

static void test_removal(void **state)
{
    (void)state;
    assert_true(value_is_removal(nil));
    assert_false(value_is_removal(empty_map));
    assert_false(value_is_removal(SLICE_NONE));
    assert_false(value_is_removal(slice_of("\xc0\xc0", 2)));
}

/* --- changes ------------------------------------------------------------------------------ */

static struct change sample_change(void)
{
    struct change change = { .seq = 1000, .type = RECORD_OFFICE, .tiers = TIERS_BOTH };

    memset(change.id, 0x11, ID_SIZE);
    memset(change.salt, 0x22, SALT_SIZE);
    change.value[TIER_FEDERATION] = slice_of("\x81\xa1x\x07", 4);
    change.value[TIER_HQ] = empty_map;
    return change;
}

static void test_change_forms(void **state)
{
    static const struct {
        unsigned tiers;
        const char *hex;
    } rows[] = {
        { TIERS_FEDERATION, "9402c41011111111111111111111111111111111cd03e881a17807" },
        { TIERS_HQ, "9502c41011111111111111111111111111111111cd03e8"
                    "c4102222222222222222222222222222222280" },
        { TIERS_BOTH, "9602c41011111111111111111111111111111111cd03e881a17807"
                      "c4102222222222222222222222222222222280" },
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const struct change change = sample_change();
        const unsigned tiers = rows[i].tiers;
        static const uint8_t no_salt[SALT_SIZE] = { 0 };
        uint8_t buffer[128];
        char hex[2 * sizeof buffer + 1];
        struct mp_writer writer;
        struct mp_reader reader;
        struct change back;

        mp_writer_init(&writer, buffer, sizeof buffer);
        change_write(&writer, &change, tiers);
        assert_int_equal(writer.status, OK);
        hex_format(buffer, writer.size, hex);
        assert_string_equal(hex, rows[i].hex);
        mp_reader_init(&reader, mp_writer_bytes(&writer));
        change_read(&reader, tiers, &back);
        assert_int_equal(mp_reader_finish(&reader), OK);
        assert_int_equal(back.seq, change.seq);
        assert_int_equal(back.type, change.type);
        assert_int_equal(back.tiers, tiers);
        assert_memory_equal(back.id, change.id, ID_SIZE);
        assert_memory_equal(back.salt, tiers & TIERS_HQ ? change.salt : no_salt, SALT_SIZE);
        for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
            assert_true(slice_equal(back.value[tier],
                                    tiers & 1u << tier ? change.value[tier] : SLICE_NONE));
        for (size_t cut = 0; cut < writer.size; cut++) {
            mp_reader_init(&reader, slice_of(buffer, cut));
            change_read(&reader, tiers, &back);
            assert_int_not_equal(mp_reader_finish(&reader), OK);
        }
    }
}

static enum status read_back(const struct change *change, unsigned written, unsigned read)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    struct mp_reader reader;
    struct change back;

    mp_writer_init_heap(&writer, 4 * RECORD_SIZE_MAX);
    change_write(&writer, change, written);
    assert_int_equal(writer.status, OK);
    mp_reader_init(&reader, mp_writer_bytes(&writer));
    change_read(&reader, read, &back);
    return mp_reader_finish(&reader);
}

static void test_change_refusals(void **state)
{
    struct change change = sample_change();

    (void)state;
    for (unsigned written = 1; written <= TIERS_BOTH; written++)
        for (unsigned read = 1; read <= TIERS_BOTH; read++)
            assert_int_equal(read_back(&change, written, read) == OK, written == read);
    change.type = (enum record_type)255; /* of a later version: kept and forwarded */
    assert_int_equal(read_back(&change, TIERS_BOTH, TIERS_BOTH), OK);
    change.type = (enum record_type)256;
    assert_int_not_equal(read_back(&change, TIERS_BOTH, TIERS_BOTH), OK);
    change.type = (enum record_type)0;
    assert_int_equal(read_back(&change, TIERS_BOTH, TIERS_BOTH), INVALID);
    change = sample_change();
    change.seq = 0;
    assert_int_equal(read_back(&change, TIERS_BOTH, TIERS_BOTH), INVALID);
    change = sample_change();
    memset(change.id, 0, ID_SIZE);
    assert_int_equal(read_back(&change, TIERS_BOTH, TIERS_BOTH), INVALID);
}

static void test_values(void **state)
{
    static const struct {
        const char *federation, *hq;
        enum status verdict;
    } rows[] = {
        { "\x80", "\x80", OK },
        { "\xc0", "\xc0", OK },
        { "\xc0", "\x80", INVALID }, /* removed in one tier alone */
        { "\x80", "\xc0", INVALID },
        { "\x90", "\x80", INVALID }, /* neither a map nor nil */
        { "\x01", "\x80", INVALID },
        { "\x80", "\xa1x", INVALID },
        { "\x82\xa1x\x01\xa1x\x01", "\x80", INVALID },
        { "\x81\x01\x01", "\x80", INVALID },
    };
    struct change change = sample_change();

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        change.value[TIER_FEDERATION] = slice_of_text(rows[i].federation);
        change.value[TIER_HQ] = slice_of_text(rows[i].hq);
        if (read_back(&change, TIERS_BOTH, TIERS_BOTH) != rows[i].verdict)
            fail_msg("row %zu", i);
    }
}

/* A map of that many fields with names and values of these sizes, in tier hq. */
static enum status verdict_on_map(size_t fields, size_t name_size, size_t value_size)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };
    static const uint8_t zeros[RECORD_SIZE_MAX + 1] = { 0 };
    struct change change = sample_change();

    mp_writer_init_heap(&writer, 2 * RECORD_SIZE_MAX);
    mp_write_map(&writer, fields);
    for (size_t i = 0; i < fields; i++) {
        char name[FIELD_NAME_MAX + 2];

        memset(name, 'n', sizeof name);
        name[0] = (char)('a' + i / 26 % 26);
        name[1] = (char)('a' + i % 26);
        mp_write_str(&writer, slice_of(name, name_size));
        mp_write_bin(&writer, zeros, value_size);
    }
    assert_int_equal(writer.status, OK);
    change.value[TIER_HQ] = mp_writer_bytes(&writer);
    return read_back(&change, TIERS_BOTH, TIERS_BOTH);
}

static void test_value_limits(void **state)
{
    const size_t around = 1 + 3 + 3; /* lead of map, key, bin */

    (void)state;
    assert_int_equal(verdict_on_map(RECORD_FIELDS_MAX, 2, 0), OK);
    assert_int_equal(verdict_on_map(RECORD_FIELDS_MAX + 1, 2, 0), TOO_LARGE);
    assert_int_equal(verdict_on_map(3, FIELD_NAME_MAX, 0), OK);
    assert_int_equal(verdict_on_map(3, FIELD_NAME_MAX + 1, 0), TOO_LARGE);
    assert_int_equal(verdict_on_map(1, 2, RECORD_SIZE_MAX - around), OK);
    assert_int_equal(verdict_on_map(1, 2, RECORD_SIZE_MAX - around + 1), TOO_LARGE);
}

/* --- what the census reads ---------------------------------------------------------------- */

static void test_member_facts(void **state)
{
    static const struct {
        const char *kind, *status, *country, *joined;
        struct member_facts facts;
    } rows[] = {
        { "individual",
          "active",
          "FR",
          "2019-03-01",
          { KIND_INDIVIDUAL, MEMBER_ACTIVE, HQ_LINK_NONE, { 'F', 'R' }, 2019 * 12 + 2 } },
        { "organization",
          "lapsed",
          "LU",
          "1992-12-31",
          { KIND_ORGANIZATION, MEMBER_LAPSED, HQ_LINK_NONE, { 'L', 'U' }, 1992 * 12 + 11 } },
        { "affiliate",
          "left",
          NULL,
          NULL,
          { KIND_AFFILIATE, MEMBER_LEFT, HQ_LINK_NONE, { 0 }, 0 } },
        { "individual",
          "active",
          "",
          "",
          { KIND_INDIVIDUAL, MEMBER_ACTIVE, HQ_LINK_NONE, { 0 }, 0 } },
        { "individual",
          "active",
          "fr",
          "2019-02-29",
          { KIND_INDIVIDUAL, MEMBER_ACTIVE, HQ_LINK_NONE, { 0 }, 0 } },
        { "individual",
          "active",
          "FRA",
          "2019-03",
          { KIND_INDIVIDUAL, MEMBER_ACTIVE, HQ_LINK_NONE, { 0 }, 0 } },
        { "individual",
          "active",
          "F1",
          NULL,
          { KIND_INDIVIDUAL, MEMBER_ACTIVE, HQ_LINK_NONE, { 0 }, 0 } },
        { "individual",
          "active",
          "1R",
          NULL,
          { KIND_INDIVIDUAL, MEMBER_ACTIVE, HQ_LINK_NONE, { 0 }, 0 } },
        { "individual",
          "active",
          "Fr",
          NULL,
          { KIND_INDIVIDUAL, MEMBER_ACTIVE, HQ_LINK_NONE, { 0 }, 0 } },
        /* a code that this version's table lacks counts as it does on a newer node */
        { "individual",
          "active",
          "QQ",
          NULL,
          { KIND_INDIVIDUAL, MEMBER_ACTIVE, HQ_LINK_NONE, { 'Q', 'Q' }, 0 } },
        { "robot", "active", "FR", "2019-03-01", { 0 } },
        { "individual", "retired", "FR", "2019-03-01", { 0 } },
        { NULL, "active", "FR", "2019-03-01", { 0 } },
        { "individual", NULL, "FR", "2019-03-01", { 0 } },
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const char *values[] = { rows[i].country, rows[i].joined, rows[i].kind,
                                 rows[i].status };
        static const char *const keys[] = { "country", "joined", "kind", "status" };
        struct member_facts facts;
        struct mp_writer writer;
        uint8_t buffer[256];
        size_t count = 2;

        for (size_t j = 0; j < 4; j++)
            count += values[j] != NULL;
        mp_writer_init(&writer, buffer, sizeof buffer);
        mp_write_map(&writer, count);
        mp_write_text(&writer, "another");
        mp_write_raw(&writer, slice_of("\x91\xc0", 2));
        for (size_t j = 0; j < 4; j++)
            if (values[j] != NULL)
                mp_write_key_text(&writer, keys[j], values[j]);
        mp_write_key_uint(&writer, "updated", 1700000000);
        memset(&facts, 0xff, sizeof facts);
        member_facts_of(mp_writer_bytes(&writer), &facts);
        if (facts.kind != rows[i].facts.kind || facts.status != rows[i].facts.status ||
            memcmp(facts.country, rows[i].facts.country, 2) != 0 ||
            facts.joined_month != rows[i].facts.joined_month)
            fail_msg("row %zu", i);
    }
}

static void test_facts_of_nothing(void **state)
{
    static const char *const values[] = {
        "\xc0",
        "\x80",
        "\x90",
        "",
        "\x82\xa4kind\xaaindividual", /* cut */
        "\x82\xa4kind\xaaindividual\xa6status\xa6"
        "active\xc0", /* more */
        "\x82\xa6status\xa6"
        "active\xa4kind\xaaindividual", /* order */
        "\x82\xa4kind\x01\xa6status\xa6"
        "active", /* type */
    };

    (void)state;
    for (size_t i = 0; i < sizeof values / sizeof values[0]; i++) {
        struct member_facts facts = { .kind = KIND_AFFILIATE };

        member_facts_of(slice_of_text(values[i]), &facts);
        assert_int_equal(facts.kind, KIND_NONE);
        assert_int_equal(facts.status, MEMBER_NONE);
    }
}

/* --- roster entries ----------------------------------------------------------------------- */

static struct roster_entry sample_entry(void)
{
    struct roster_entry entry;

    memset(&entry, 0, sizeof entry);
    memcpy(entry.code, "fr", 3);
    memcpy(entry.name, "France", 7);
    memcpy(entry.country, "FR", 3);
    memcpy(entry.address, "fr.example.org:7460", 20);
    memset(entry.sign_key, 1, KEY_SIZE);
    memset(entry.curve_key, 2, KEY_SIZE);
    entry.state = CHAPTER_SUSPENDED;
    entry.epoch = 3;
    entry.instance = UINT64_MAX;
    entry.closed_seq = 812;
    memset(entry.closed_hash, 3, HASH_SIZE);
    entry.records_max = FEED_RECORDS_MAX_DEFAULT;
    entry.bytes_max = FEED_BYTES_MAX_DEFAULT;
    return entry;
}

static void check_entry(const struct roster_entry *entry, enum status verdict)
{
    struct mp_writer writer;
    struct roster_entry back;
    uint8_t buffer[1024];

    mp_writer_init(&writer, buffer, sizeof buffer);
    roster_entry_write(&writer, entry);
    assert_int_equal(writer.status, OK);
    assert_true(mp_valid(mp_writer_bytes(&writer)));
    memset(&back, 0x5a, sizeof back);
    assert_int_equal(roster_entry_read(mp_writer_bytes(&writer), &back), verdict);
    if (verdict == OK)
        assert_memory_equal(&back, entry, sizeof back);
    else
        assert_int_equal(back.epoch & 0xff, 0x5a); /* written only on success */
}

static void test_roster_entry(void **state)
{
    struct roster_entry entry = sample_entry();

    (void)state;
    check_entry(&entry, OK);
    memset(entry.closed_hq_hash, 5, HASH_SIZE);
    check_entry(&entry, OK);
    memset(entry.closed_hq_hash, 0, HASH_SIZE);
    entry.state = CHAPTER_REVOKED;
    check_entry(&entry, OK);
    memset(entry.former_key, 7, KEY_SIZE);
    check_entry(&entry, OK);
    entry.former_epoch = 1;
    entry.former_seq = 9;
    check_entry(&entry, OK);
    entry.former_epoch = entry.former_seq = 0;
    memset(entry.former_key, 0, KEY_SIZE);
    entry.until_epoch = 2;
    entry.until_seq = 77;
    check_entry(&entry, OK);
    entry.until_epoch = entry.until_seq = 0;
    memset(entry.address, 0, sizeof entry.address); /* dials only */
    memset(entry.country, 0, sizeof entry.country);
    memset(entry.former_key, 4, KEY_SIZE);
    check_entry(&entry, OK);
    memset(entry.former_key, 0, KEY_SIZE);
    memset(entry.closed_hash, 0, HASH_SIZE); /* the first epoch */
    entry.closed_seq = 0;
    entry.epoch = 1;
    entry.state = CHAPTER_ENROLLED;
    check_entry(&entry, OK);
    memset(entry.name, 'n', sizeof entry.name - 1);
    check_entry(&entry, OK);
    entry.epoch = 0;
    check_entry(&entry, INVALID);
    entry.epoch = 1;
    memcpy(entry.code, "FR", 3);
    check_entry(&entry, INVALID);
}

/* A sample entry with one field renamed: unknown ones are skipped, needed ones are missed. */
static void test_roster_fields(void **state)
{
    static const struct {
        const char *field, *renamed;
        enum status verdict;
    } rows[] = {
        { "address", "addresz", OK },
        { "bytes_max", "bytes_mbx", OK },
        { "name", "namf", OK },
        { "records_max", "records_mbx", OK },
        { "country", "countrz", OK },
        { "code", "codf", INVALID },
        { "sign_key", "sign_kez", INVALID },
        { "curve_key", "curve_kez", INVALID },
        { "epoch", "epocj", INVALID },
        { "instance", "instancf", INVALID },
        { "state", "statf", INVALID },
        { "suspended", "suspendee", INVALID },
        { "state", "name\xff", INVALID },
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        const struct roster_entry entry = sample_entry();
        const size_t size = strlen(rows[i].field);
        struct mp_writer writer;
        struct roster_entry back;
        uint8_t buffer[1024];
        uint8_t *found;

        mp_writer_init(&writer, buffer, sizeof buffer);
        roster_entry_write(&writer, &entry);
        found = memmem(buffer, writer.size, rows[i].field, size);
        assert_non_null(found);
        memcpy(found, rows[i].renamed, size);
        if (roster_entry_read(mp_writer_bytes(&writer), &back) != rows[i].verdict)
            fail_msg("row %zu", i);
    }
}

static void test_roster_removal(void **state)
{
    struct roster_entry back;

    (void)state;
    assert_int_equal(roster_entry_read(nil, &back), INVALID);
    assert_int_equal(roster_entry_read(empty_map, &back), INVALID);
    assert_int_equal(roster_entry_read(SLICE_NONE, &back), INVALID);
}

/* The answer comes from Python's hashlib. */
static void test_roster_id(void **state)
{
    uint8_t federation[HASH_SIZE];
    uint8_t id[ID_SIZE];
    char text[2 * ID_SIZE + 1];

    (void)state;
    for (uint8_t i = 0; i < HASH_SIZE; i++)
        federation[i] = i;
    roster_id_of(federation, "fr", id);
    hex_format(id, ID_SIZE, text);
    assert_string_equal(text, "115beb431762828495d31c2d9d70d5aa");
}

static void test_an_unknown_type_is_written_as_its_number(void **state)
{
    uint8_t bytes[32];
    struct mp_writer writer;

    (void)state;
    mp_writer_init(&writer, bytes, sizeof bytes);
    record_type_write(&writer, RECORD_MEMBER);
    record_type_write(&writer, (enum record_type)200);
    assert_true(slice_is_text(mp_writer_bytes(&writer), "\244type\246member\244type\243200"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_an_unknown_type_is_written_as_its_number),
        cmocka_unit_test(test_removal),
        cmocka_unit_test(test_change_forms),
        cmocka_unit_test(test_change_refusals),
        cmocka_unit_test(test_values),
        cmocka_unit_test(test_value_limits),
        cmocka_unit_test(test_member_facts),
        cmocka_unit_test(test_facts_of_nothing),
        cmocka_unit_test(test_roster_entry),
        cmocka_unit_test(test_roster_fields),
        cmocka_unit_test(test_roster_removal),
        cmocka_unit_test(test_roster_id),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
