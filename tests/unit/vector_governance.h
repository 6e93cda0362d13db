/* SPDX-License-Identifier: MPL-2.0 */
/* vector_governance.h - Build and check the protocol examples for governance and transfers.
 *
 * These are an office, an income record, the rules for chapters and a member's transfer.
 * vectors_test.c compares them with the files in proto/vectors. */
#ifndef CHAPTERD_TESTS_UNIT_VECTOR_GOVERNANCE_H
#define CHAPTERD_TESTS_UNIT_VECTOR_GOVERNANCE_H

#include "proto/members/classes.h"
#include "proto/members/governance.h"
#include "proto/members/transfer.h"
#include "proto/members/typed_records.h"
#include "tests/unit/vector_forms.h"

#define SAMPLE_DAY 20454 /* 2026-01-01 */
#define SAMPLE_MOVER                                                                           \
    "\x82\xa6joined\xaa"                                                                       \
    "2026-01-15\xa4name\xa3Zoe"

struct shelved {
    struct change change;
    struct mp_writer value[TIERS_PUBLISHED];
    uint8_t bytes[TIERS_PUBLISHED][1024];
};

static inline void count_up(uint8_t first, uint8_t *out, size_t size)
{
    for (size_t i = 0; i < size; i++)
        out[i] = (uint8_t)(first + i);
}

static inline void begin_shelved(struct shelved *record, enum record_type type)
{
    record->change = (struct change){ .type = type, .seq = 6, .tiers = TIERS_BOTH };
    if (type != RECORD_RULES && type != RECORD_PRIVACY && type != RECORD_CLASSES)
        count_up(0x10, record->change.id, ID_SIZE);
    typed_records_mark_id(type, record->change.id);
    count_up(0xa0, record->change.salt, SALT_SIZE);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        mp_writer_init(&record->value[tier], record->bytes[tier], sizeof record->bytes[tier]);
}

static inline void end_shelved(struct vector *vector, struct shelved *record)
{
    struct mp_writer writer;

    if (record->value[TIER_HQ].size == 0)
        mp_write_map(&record->value[TIER_HQ], 0);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        record->change.value[tier] = mp_writer_bytes(&record->value[tier]);
    begin_bytes(vector, &writer);
    change_write(&writer, &record->change, TIERS_BOTH);
    end_bytes(vector, &writer);
}

static inline struct change read_shelved(const struct vector *vector)
{
    struct mp_reader reader;
    struct change change;

    mp_reader_init(&reader, vector_bytes(vector));
    change_read(&reader, TIERS_BOTH, &change);
    assert_int_equal(mp_reader_finish(&reader), OK);
    return change;
}

static inline void make_office(struct vector *vector)
{
    const struct office office = { .body = slice_of_text("officers"),
                                   .seat = slice_of_text("chair"),
                                   .holder = slice_of_text("Ana Lima"),
                                   .appointed_by = slice_of_text("members"),
                                   .begins = SAMPLE_DAY,
                                   .ends = SAMPLE_DAY + 364,
                                   .left = true };
    struct shelved record;

    begin_shelved(&record, RECORD_OFFICE);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        office_write(&record.value[tier], &office, (enum tier)tier, TIER_HQ);
    end_shelved(vector, &record);
}

static inline void check_office(const struct vector *vector)
{
    struct change change = read_shelved(vector);
    struct office office;

    assert_true(office_read(&change, &office));
    assert_true(slice_is_text(office.holder, "Ana Lima"));
    assert_false(office_is_held(&office, SAMPLE_DAY - 1));
    assert_true(office_is_held(&office, SAMPLE_DAY));
    assert_false(office_is_held(&office, SAMPLE_DAY + 364));
    office.left = false;
    assert_true(office_is_held(&office, SAMPLE_DAY + 364));
    assert_false(office_is_held(&office, SAMPLE_DAY + 365));
    change.value[TIER_FEDERATION] = change.value[TIER_HQ];
    assert_false(office_read(&change, &office));
}

static inline void make_income(struct vector *vector)
{
    const struct income income = {
        .source = slice_of_text("meetings"), .year = 2026, .currency = "EUR", .amount = 95050
    };
    struct shelved record;

    begin_shelved(&record, RECORD_INCOME);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        income_write(&record.value[tier], &income, (enum tier)tier);
    end_shelved(vector, &record);
}

static inline void check_income(const struct vector *vector)
{
    struct change change = read_shelved(vector);
    struct income income;

    assert_true(income_read(&change, &income) && income.amount == 95050 && income.year == 2026);
    change.value[TIER_HQ] = slice_of_text("\x82\246amount\x01\250currency\xa3usd");
    assert_true(income_read(&change, &income) && income.currency[0] == '\0');
    change.value[TIER_HQ] = SLICE_NONE;
    assert_true(income_read(&change, &income) && income.currency[0] == '\0');
    change.value[TIER_FEDERATION] = SLICE_NONE;
    assert_false(income_read(&change, &income));
}

static inline void make_rules(struct vector *vector)
{
    const struct rules rules = { .rule = { [RULE_MEMBERS_MIN] = { true, SAMPLE_DAY, 25 },
                                           [RULE_OFFICES] = { true, SAMPLE_DAY, 2 } },
                                 .seats = { "chair", "treasurer" } };
    struct shelved record;

    begin_shelved(&record, RECORD_RULES);
    rules_write(&record.value[TIER_FEDERATION], &rules);
    end_shelved(vector, &record);
}

static inline void check_rules(const struct vector *vector)
{
    struct rules rules;

    rules_read(read_shelved(vector).value[TIER_FEDERATION], &rules);
    assert_true(rules.rule[RULE_MEMBERS_MIN].set && rules.rule[RULE_MEMBERS_MIN].number == 25);
    assert_false(rules.rule[RULE_GRACE_DAYS].set);
    assert_string_equal(rules.seats[1], "treasurer");
}

static inline void make_classes(struct vector *vector)
{
    const struct classes classes = {
        .count = 2, .list = { { "senior", true, "" }, { "student", false, "" } }
    };
    struct shelved record;

    begin_shelved(&record, RECORD_CLASSES);
    classes_write(&record.value[TIER_FEDERATION], &classes);
    end_shelved(vector, &record);
}

static inline void check_classes(const struct vector *vector)
{
    const struct change change = read_shelved(vector);
    struct classes classes;
    uint8_t id[ID_SIZE];

    classes_record_id(id);
    assert_memory_equal(change.id, id, ID_SIZE);
    classes_read(change.value[TIER_FEDERATION], &classes);
    assert_true(classes.count == 2 && classes.list[0].votes && !classes.list[1].votes);
    assert_string_equal(classes.list[1].name, "student");
}

static inline void make_privacy(struct vector *vector)
{
    struct shelved record;

    begin_shelved(&record, RECORD_PRIVACY);
    mp_write_map(&record.value[TIER_FEDERATION], 1);
    mp_write_key_text(&record.value[TIER_FEDERATION], "preset", "minimal");
    end_shelved(vector, &record);
}

static inline void check_privacy(const struct vector *vector)
{
    const struct change change = read_shelved(vector);
    struct slice preset = SLICE_NONE;

    assert_string_equal(record_type_name(change.type), "privacy");
    assert_true(mp_map_get_text(change.value[TIER_FEDERATION], "preset", &preset));
    assert_true(slice_is_text(preset, "minimal"));
}

static inline void fixed_random(void *const buffer, const size_t size)
{
    count_up(0xc0, buffer, size);
}

static inline void make_transfer(struct vector *vector, enum transfer_state state,
                                 const char *origin, const char *without)
{
    static randombytes_implementation fixed = { .buf = fixed_random };
    struct transfer transfer = {
        .from = "fr", .to = "lu", .state = state, .since = 1767225600, .answers = 6
    };
    uint8_t hash[TRANSFER_NAME_HASH_SIZE];
    uint8_t box[TRANSFER_SEALED_MAX];
    uint8_t secret[KEY_SIZE];
    uint8_t member[ID_SIZE];
    struct shelved record;

    begin_shelved(&record, RECORD_TRANSFER);
    count_up(0x10, transfer.id, ID_SIZE);
    transfer_mark_id(&transfer);
    memcpy(record.change.id, transfer.id, ID_SIZE);
    memcpy(transfer.member, sample_get()->changes[ZOE_CHANGED].id, ID_SIZE);
    if (without != NULL) {
        transfer_hash_name(&transfer, slice_of_text(without), hash);
        transfer.without = slice_of(hash, sizeof hash);
    }
    count_up(0xe0, secret, KEY_SIZE);
    crypto_scalarmult_base(transfer.key, secret);
    randombytes_set_implementation(&fixed); /* a box has a key of its own */
    assert_int_equal(
        transfer_seal(&transfer, sample_get()->federation, slice_of_text(SAMPLE_MOVER), box),
        OK);
    randombytes_set_implementation(&randombytes_sysrandom_implementation);
    transfer_write(&record.value[TIER_FEDERATION], &transfer, origin);
    end_shelved(vector, &record);
    transfer_new_member(&transfer, member);
    vector_state_hex(vector, "id of the member at lu", member, ID_SIZE);
    if (state == TRANSFER_OFFERED) {
        vector_state_hex(vector, "secret key of lu", secret, KEY_SIZE);
        vector_state_hex(vector, "fields", SAMPLE_MOVER, strlen(SAMPLE_MOVER));
    }
}

static inline void make_transfer_offered(struct vector *vector)
{
    make_transfer(vector, TRANSFER_OFFERED, "fr", NULL);
}

static inline void make_transfer_without(struct vector *vector)
{
    make_transfer(vector, TRANSFER_OFFERED, "fr", "notes");
}

static inline void check_transfer_without(const struct vector *vector)
{
    const struct change change = read_shelved(vector);
    struct transfer transfer;

    assert_true(transfer_read(&change, "fr", &transfer));
    assert_true(transfer_leaves_out(&transfer, slice_of_text("notes")));
    assert_false(transfer_leaves_out(&transfer, slice_of_text("phone")));
}

static inline void make_transfer_taken(struct vector *vector)
{
    make_transfer(vector, TRANSFER_TAKEN, "lu", NULL);
}

static inline void check_transfer_offered(const struct vector *vector)
{
    const struct change change = read_shelved(vector);
    uint8_t plain[TRANSFER_PLAIN_MAX];
    uint8_t secret[KEY_SIZE];
    struct slice fields;
    struct transfer transfer;

    count_up(0xe0, secret, KEY_SIZE);
    assert_true(transfer_read(&change, "fr", &transfer));
    assert_true(transfer_open(&transfer, sample_get()->federation, secret, plain, &fields));
    assert_true(slice_is_text(fields, SAMPLE_MOVER));
}

static inline void check_transfer_taken(const struct vector *vector)
{
    const struct change change = read_shelved(vector);
    struct transfer transfer;

    assert_true(transfer_read(&change, "lu", &transfer) && transfer.state == TRANSFER_TAKEN &&
                transfer.answers == 6);
}

#endif
