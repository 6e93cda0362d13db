/* SPDX-License-Identifier: MPL-2.0 */
/* governance_fuzz.c - any change as an office, an income, the rules and a move; any bytes as
 * what a box holds. */
#include <sodium.h>

#include "proto/members/classes.h"
#include "proto/members/governance.h"
#include "proto/members/transfer.h"
#include "tests/fuzz/fuzz.h"

static struct mp_writer *fresh(void)
{
    static uint8_t bytes[RECORD_SIZE_MAX];
    static struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    return &writer;
}

static struct change with_value(struct change change, const struct mp_writer *writer)
{
    ASSERT(writer->status == OK && mp_valid(mp_writer_bytes(writer)));
    change.value[TIER_FEDERATION] = mp_writer_bytes(writer);
    return change;
}

static void as_transfer(const struct change *change, const char *origin)
{
    struct mp_writer *writer = fresh();
    struct change written;
    struct transfer transfer, again;

    if (!transfer_read(change, origin, &transfer))
        return;
    transfer_write(writer, &transfer, origin);
    written = with_value(*change, writer);
    ASSERT(transfer_read(&written, origin, &again) && again.state == transfer.state &&
           slice_equal(again.sealed, transfer.sealed));
}

static void as_office(const struct change *change)
{
    struct mp_writer *writer = fresh();
    struct change written;
    struct office office, again;

    if (!office_read(change, &office))
        return;
    office_write(writer, &office, TIER_FEDERATION, TIER_FEDERATION);
    written = with_value(*change, writer);
    ASSERT(office_read(&written, &again) && again.begins == office.begins &&
           again.ends == office.ends);
}

static void as_rules(const struct change *change)
{
    struct mp_writer *writer = fresh();
    struct rules rules, again;

    rules_read(change->value[TIER_FEDERATION], &rules);
    rules_write(writer, &rules);
    rules_read(with_value(*change, writer).value[TIER_FEDERATION], &again);
    for (int kind = 0; kind < RULE_KINDS; kind++)
        ASSERT(again.rule[kind].set == rules.rule[kind].set);
}

static void as_classes(const struct change *change)
{
    struct mp_writer *writer = fresh();
    struct classes classes;

    classes_read(change->value[TIER_FEDERATION], &classes);
    for (size_t i = 0; i < classes.count; i++) {
        char code[CLASS_NAME_SIZE];
        const struct slice name =
            class_name_of(slice_of_text(class_label(&classes.list[i])), code);

        ASSERT(name.size == 0 || code_valid(name));
    }
    classes_write(writer, &classes);
    ASSERT(classes.count == 0 ||
           slice_equal(mp_map_get(mp_writer_bytes(writer), "classes"),
                       mp_map_get(change->value[TIER_FEDERATION], "classes")));
}

static void as_fields(struct slice bytes)
{
    static const uint8_t secret[KEY_SIZE] = { 1 };
    static uint8_t box[TRANSFER_SEALED_MAX], plain[TRANSFER_PLAIN_MAX];
    struct transfer transfer = { .from = "fr", .to = "lu" };
    struct slice fields;

    crypto_scalarmult_base(transfer.key, secret);
    if (transfer_seal(&transfer, secret, bytes, box) == OK &&
        transfer_open(&transfer, secret, secret, plain, &fields))
        ASSERT(slice_equal(fields, bytes) && mp_valid(fields));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct mp_reader reader;
    struct change change;
    struct income income;

    mp_reader_init(&reader, slice_of(data, size));
    if (mp_peek(&reader) == MP_MAP)
        as_fields(slice_of(data, size));
    change_read(&reader, TIERS_BOTH, &change);
    if (mp_reader_finish(&reader) != OK)
        return 0;
    as_transfer(&change, "fr");
    as_transfer(&change, "lu");
    as_office(&change);
    as_rules(&change);
    as_classes(&change);
    ASSERT(!income_read(&change, &income) || income.amount <= INCOME_AMOUNT_MAX);
    return 0;
}
