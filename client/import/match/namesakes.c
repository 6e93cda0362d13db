/* SPDX-License-Identifier: MPL-2.0 */
/* namesakes.c - Keep the members and rows of one name, and look them up by their traits. */
#include "client/import/match/namesakes.h"

#include <string.h>

uint64_t namesakes_pack(const struct traits *traits)
{
    uint64_t packed = TRAITS_BIT | (traits->term_start ? TERM_START_BIT : 0);

    for (int trait = 0; trait < TRAIT_COUNT; trait++)
        packed |= (traits->key[trait] % ((1u << TRAIT_BITS) - 1) + (traits->key[trait] != 0))
                  << (trait * TRAIT_BITS);
    return packed;
}

struct traits namesakes_unpack(uint64_t packed)
{
    struct traits traits = { .term_start = (packed & TERM_START_BIT) != 0 };

    for (int trait = 0; trait < TRAIT_COUNT; trait++)
        traits.key[trait] = packed >> (trait * TRAIT_BITS) & ((1u << TRAIT_BITS) - 1);
    return traits;
}

void namesakes_done(struct namesakes *namesakes)
{
    json_decref(namesakes->members_by_traits);
    json_decref(namesakes->rows_by_trait);
    namesakes->members_by_traits = namesakes->rows_by_trait = NULL;
}

void namesakes_enter(struct namesakes *namesakes, uint64_t name)
{
    if (name == namesakes->name)
        return;
    namesakes->name = name;
    namesakes->members = namesakes->seen = namesakes->rows = 0;
    namesakes->shapes = 0;
    namesakes_done(namesakes);
}

/* Return the packed traits of a set, or 0 if one of them is unknown. */
static uint64_t select_traits(uint64_t packed, unsigned set)
{
    uint64_t selected = 0;

    for (int trait = 0; trait < TRAIT_COUNT; trait++) {
        const uint64_t bits = packed & ((1ull << TRAIT_BITS) - 1) << (trait * TRAIT_BITS);

        if ((set >> trait & 1) == 0)
            continue;
        if (bits == 0)
            return 0;
        selected |= bits;
    }
    return selected;
}

static json_t *table_get(const json_t *table, uint64_t key)
{
    return json_object_getn(table, (const char *)&key, sizeof key);
}

/* Take over the value. */
static enum status table_set(json_t **table, uint64_t key, json_t *value)
{
    if (*table == NULL)
        *table = json_object();
    return json_object_setn_new_nocheck(*table, (const char *)&key, sizeof key, value) == 0
               ? OK
               : NO_MEMORY;
}

/* List a member under each set of its traits. */
static enum status list_member(struct namesakes *namesakes, uint64_t number)
{
    struct import_member member;
    struct traits traits = { 0 };
    enum status status = existing_get(namesakes->existing, number, &member);

    for (int trait = 0; trait < TRAIT_COUNT && status == OK; trait++)
        if (!traits_set(&traits, (enum trait)trait,
                        existing_text(&member, trait_field((enum trait)trait))))
            return NO_MEMORY;
    for (unsigned set = 1; set < TRAIT_SETS && status == OK; set++) {
        const uint64_t key = select_traits(namesakes_pack(&traits), set);
        const bool shared = table_get(namesakes->members_by_traits, key) != NULL;

        if (key != 0)
            status = table_set(&namesakes->members_by_traits, key,
                               json_integer((json_int_t)(shared ? MEMBER_AMBIGUOUS : number)));
    }
    return status;
}

enum status namesakes_add_member(struct namesakes *namesakes, const struct sort_record *record)
{
    enum status status = OK;

    if (namesakes->members > NAMESAKES_MAX)
        return record->value == HINT_BIT ? OK : list_member(namesakes, record->low);
    namesakes->packed[namesakes->members] = record->value;
    namesakes->numbers[namesakes->members++] = record->low;
    for (size_t i = 0;
         namesakes->members > NAMESAKES_MAX && i < namesakes->members && status == OK; i++)
        if (namesakes->packed[i] != HINT_BIT)
            status = list_member(namesakes, namesakes->numbers[i]);
    return status;
}

uint64_t namesakes_find_closest(const struct namesakes *namesakes, uint64_t packed)
{
    uint64_t closest = MEMBER_AMBIGUOUS;
    int most = 0;

    for (unsigned set = 1; set < TRAIT_SETS && namesakes->members_by_traits != NULL; set++) {
        const json_t *number =
            table_get(namesakes->members_by_traits, select_traits(packed, set));
        const int same = __builtin_popcount(set);

        if (number == NULL || same < most)
            continue;
        closest = same > most ? (uint64_t)json_integer_value(number) : MEMBER_AMBIGUOUS;
        most = same;
    }
    return closest;
}

/* Return a key for one trait of a row, or 0.  Only the phone number links other spellings. */
static uint64_t row_key(const struct named_row *row, int trait)
{
    const uint64_t value = namesakes_unpack(row->packed).key[trait];

    return value == 0 ? 0
                      : (value * TRAIT_COUNT + (uint64_t)trait) << NAME_BITS |
                            (trait == TRAIT_PHONE ? 0 : row->place & NAME_MASK);
}

enum status namesakes_keep_row(struct namesakes *namesakes, const struct named_row *row)
{
    unsigned shape = (row->packed & BARE_BIT) != 0 ? TRAIT_SETS : 0;
    enum status status = OK;

    for (int trait = 0; trait < TRAIT_COUNT; trait++)
        shape |= row_key(row, trait) != 0 ? 1u << trait : 0;
    if (namesakes->rows < NAMESAKES_MAX || (namesakes->shapes >> shape & 1) == 0) {
        namesakes->shapes |= 1u << shape;
        namesakes->row[namesakes->rows++] = *row;
        return OK;
    }
    for (int trait = 0; trait < TRAIT_COUNT && status == OK; trait++) {
        const uint64_t key = row_key(row, trait);

        if (key != 0 && table_get(namesakes->rows_by_trait, key) == NULL)
            status = table_set(&namesakes->rows_by_trait, key,
                               json_stringn_nocheck((const char *)row, sizeof *row));
    }
    return status;
}

struct likeness namesakes_likeness(const struct named_row *earlier, const struct named_row *row)
{
    const struct traits earlier_traits = namesakes_unpack(earlier->packed);
    const struct traits traits = namesakes_unpack(row->packed);

    return traits_compare(&earlier_traits, &traits);
}

/* Rows that spell the name differently or that both have a key must have the same phone
 * number. */
static bool may_be_one(const struct named_row *earlier, const struct named_row *row)
{
    const struct likeness likeness = namesakes_likeness(earlier, row);
    const bool by_name = ((earlier->place ^ row->place) & NAME_MASK) == 0 &&
                         ((earlier->packed | row->packed) & BARE_BIT) != 0;

    return (earlier->packed & row->packed & NUMBERED_BIT) == 0 &&
           (by_name ? !likeness_is_none(&likeness) : likeness.same_phone);
}

struct named_row namesakes_find_earlier(const struct namesakes *namesakes,
                                        const struct named_row *row)
{
    struct named_row first = { 0 };

    for (size_t i = 0; i < namesakes->rows && first.place == 0; i++)
        if (may_be_one(&namesakes->row[i], row))
            first = namesakes->row[i];
    for (int trait = 0; trait < TRAIT_COUNT && namesakes->rows_by_trait != NULL; trait++) {
        const json_t *found = table_get(namesakes->rows_by_trait, row_key(row, trait));
        struct named_row earlier;

        if (found == NULL)
            continue;
        memcpy(&earlier, json_string_value(found), sizeof earlier);
        if ((first.place == 0 || earlier.place < first.place) && may_be_one(&earlier, row))
            first = earlier;
    }
    return first;
}
