/* SPDX-License-Identifier: MPL-2.0 */
/* fingerprint_test.c - Check that the stored hashes of a person are those of version 1.0.0.
 *
 * A chapter keeps only these hashes of someone who was transferred, merged or erased, so it
 * cannot compute them again.  If one changes, an old list can bring that person back.  Never
 * update a number here: look up the new form in addition to the stored one. */
#include "daemon/records/erased.h"
#include "daemon/records/fingerprint.h"
#include "daemon/turn/state.h"
#include "proto/base/text_key.h"

#include <inttypes.h>
#include <setjmp.h>
#include <sodium.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

static struct erased erased = { .has_key = true, .key = "a fixed key for these vectors" };

static const struct name_vector {
    const char *text;
    uint64_t name;
    uint64_t first_word;
    uint64_t initials;
    uint64_t erased; /* text_key_name_under(), which records/erased.c stores */
} names[] = {
    { "Ada Lovelace", 0x657ece2dc3f0461a, 0xebdc7, 0x1999c4, 0x103354f552d8f7a4 },
    { "  LOVELACE,  Ada ", 0x657ece2dc3f0461a, 0x18853, 0x1999c4, 0x103354f552d8f7a4 },
    { "Ada", 0xce4ae9166d6ebdc7, 0xebdc7, 0xb1869, 0x7f6086e1185c6c1d },
    { "Jörg Müller", 0x47b446700be248e, 0x7075f, 0x136426, 0xd49afea20ae5afe3 },
    { "Jo\u0308rg Mu\u0308ller", 0x47b446700be248e, 0x7075f, 0x136426, 0xd49afea20ae5afe3 },
    { "Joerg Mueller", 0x921cdf0376665b32, 0x2c663, 0x136426, 0xa0a17be7a5caf105 },
    { "Jorg Muller", 0x47b446700be248e, 0x7075f, 0x136426, 0xd49afea20ae5afe3 },
    { "Åsa Ångström", 0xc1ed242d33763eea, 0x62899, 0x1630d2, 0x7eeeda209feb51b2 },
    { "Aasa Aangstroem", 0x2ee00e009d75df00, 0xdfa19, 0x1630d2, 0xdcfdf29897197fc3 },
    { "Søren Kjær", 0x8cd72e8411aac494, 0xb8a27, 0x1758de, 0x9615f721e336a8a2 },
    { "Hans Weiß", 0x4558ceb0d59b8dfe, 0xb5733, 0xe47e8, 0xe6fca902ea7839ab },
    { "Zoë Lebœuf-François", 0x3af43bac9466b90d, 0xb0489, 0x2679f9, 0xbca11c3a6de9bb68 },
    { "Þórður Guðnason", 0xe49efa733a770ca8, 0x15f73, 0xea4ce, 0xb45016488307deee },
    { "Łukasz Wałęsa", 0xbe7cb14c99a30a20, 0xff3e3, 0x1cc674, 0xec961143bbebe252 },
    { "Đặng Thị Hồng", 0xa362fd667d2f8c13, 0xe3e1d, 0x40eff, 0xa4d44d6c88d0888 },
    { "Ħamrun Żammit", 0x48ce5efb4e790e92, 0x52c43, 0xb695a, 0xd09aa12a598b92b4 },
    { "İpek Işık", 0xc0792dfdf3a22f70, 0x404e1, 0x1e1ae6, 0x6253ce43cc2a6c1 },
    { "Dr. Seán O'Brien, Jr.", 0xa9b042b9e4a3041b, 0x6ef, 0x22de07, 0x7ffb20bd2f515534 },
    { "Ka\u02bbiulani O\u02bcNeil", 0xf6d98b536f74f166, 0xe6121, 0x2bdeb2, 0x746bd05292ed2a03 },
    { "Anne\u00admarie\u00a0de\u200d Vries", 0xa9e8b0bc3836d597, 0x43037, 0xd3c03,
      0x90077608679d7c0e },
    { "Ｓｏﬁａ Ⅲ 2 ٣", 0x5701720ceb806426, 0x579b, 0x305f54, 0x1fac944786cbb909 },
    { "Οδυσσέας Ελύτης", 0xf0d25f167403922c, 0xa43d9, 0xb9108, 0x3e80be03222850e8 },
    { "Пётр Чайковский", 0x3d3e9f86fcf33566, 0xa6489, 0xdbbac, 0x8ac5da62c4e6a6e6 },
    { "\u05d3\u05b8\u05bc\u05d5\u05b4\u05d3 \u05db\u05b9\u05bc\u05d4\u05b5\u05df",
      0x7de73175729065ea, 0x2e211, 0xb81ce, 0x8f71f9ffdb977424 },
    { "\u0641\u0627\u0637\u0650\u0640\u0645\u0629 \u0639\u0644\u0627\u0621", 0x3a9a3abbe8100a4a,
      0xa7419, 0xf2a94, 0x3025e622237b8b13 },
    { "\u0671\u0649 \u06a9\u06c1\u06cc", 0xbc4ebb6567acea18, 0x57aed, 0x1997e4,
      0x42a78a140ba5ccd0 },
    { "चाँद ज़ाकिर", 0x9068e21c10f03c5e, 0xbd1fb, 0x10bf9c, 0x9a5ec049c13a288f },
    { "山田 太郎", 0xb2de3b7ff4618580, 0xe57e1, 0x18ae0c, 0x7d3edb0c3b31cd88 },
    { "山田太郎", 0xad422c3e9d0c78b9, 0xc78b9, 0xefdc5, 0xd448a39909a76fb },
    { "ヤマダ たろう", 0x1d0d132271125dee, 0x6d8b1, 0x100864, 0xa412f975f42319b1 },
    { "김민준", 0xf8d453c6b5ba47f, 0xba47f, 0xd1049, 0xa3249b254066a57c },
    { "???", 0, 0, 0, 0x1ce36689e52ccec0 },
};

struct vector {
    const char *text;
    uint64_t hash;
};

static const struct vector numbers[] = {
    { "17", 0xf7ff2da960a1e4b9 },    { " 17 ", 0xf7ff2da960a1e4b9 },
    { "017", 0x9073a7114ee42abf },   { "FR-17", 0x813b9a1ce1f9cb4b },
    { "fr-17", 0xef3ba3d2c88f14fb }, { " ", 0 },
};

static const struct vector addresses[] = {
    { "ada@example.org", 0x5f5eb90aab442141 },
    { " Ada@Example.ORG ", 0x5f5eb90aab442141 },
    { "a.da+club@example.org", 0xcd3e0d6fd067df31 },
    { "JÖRG@bücher.example", 0x51115abf38da13f3 },
    { "jo\u0308rg@bu\u0308cher.example", 0x51115abf38da13f3 },
    { "jörg@xn--bcher-kva.example", 0xbdfda29ee02ee8ab },
    { " ", 0 },
};

static struct fingerprint fingerprint_with(const char *field, const char *text)
{
    static const struct node node = { .erased = &erased };
    struct slice values[TIERS_ALL] = { SLICE_NONE, SLICE_NONE, SLICE_NONE };
    struct mp_writer writer;
    uint8_t bytes[512];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_key_text(&writer, field, text);
    values[TIER_CHAPTER] = mp_writer_bytes(&writer);
    return fingerprint_of(&node, values);
}

static void expect(const char *text, uint64_t found, uint64_t stored)
{
    if (found != stored)
        fail_msg("a hash of \"%s\" is %#" PRIx64 ", but stores have %#" PRIx64, text, found,
                 stored);
}

static void test_names(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const struct name_vector *vector = &names[i];
        const struct fingerprint found = fingerprint_with("name", vector->text);
        uint64_t key = 0;

        expect(vector->text, found.keys[FINGERPRINT_NAME], vector->name);
        expect(vector->text, found.keys[FINGERPRINT_FIRST_WORD], vector->first_word);
        expect(vector->text, found.keys[FINGERPRINT_INITIALS], vector->initials);
        assert_true(text_key_name_under(erased.key, slice_of_text(vector->text), &key));
        expect(vector->text, key, vector->erased);
    }
}

static void test_numbers(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++) {
        const struct fingerprint found = fingerprint_with("external_id", numbers[i].text);

        expect(numbers[i].text, found.keys[FINGERPRINT_NUMBER], numbers[i].hash);
    }
}

static void test_addresses(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof addresses / sizeof addresses[0]; i++) {
        const struct fingerprint found = fingerprint_with("email", addresses[i].text);

        expect(addresses[i].text, found.keys[FINGERPRINT_EMAIL], addresses[i].hash);
    }
}

static void test_a_long_name_is_cut(void **state)
{
    char name[300] = "";

    (void)state;
    memset(name, 'x', sizeof name - 1);
    expect(name, fingerprint_with("name", name).keys[FINGERPRINT_NAME], 0x84d932ad4b25157f);
}

static void test_the_order_of_the_keys(void **state)
{
    (void)state;
    assert_int_equal(FINGERPRINT_NUMBER, 0);
    assert_int_equal(FINGERPRINT_EMAIL, 1);
    assert_int_equal(FINGERPRINT_NAME, 2);
    assert_int_equal(FINGERPRINT_FIRST_WORD, 3);
    assert_int_equal(FINGERPRINT_INITIALS, 4);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_names),
        cmocka_unit_test(test_numbers),
        cmocka_unit_test(test_addresses),
        cmocka_unit_test(test_a_long_name_is_cut),
        cmocka_unit_test(test_the_order_of_the_keys),
    };

    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
