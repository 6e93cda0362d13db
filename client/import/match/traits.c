/* SPDX-License-Identifier: MPL-2.0 */
/* traits.c - Compare phone numbers by their last digits, cities like names, and dates as they
 * are. */
#include "client/import/match/traits.h"

#include <string.h>

#include "client/import/text.h"
#include "proto/base/spelling.h"

#define TRAIT_FIELD(name, field) [TRAIT_##name] = (field),
static const char *const fields[] = { TRAIT_TABLE(TRAIT_FIELD) };
#undef TRAIT_FIELD

const char *trait_field(enum trait trait)
{
    return fields[trait];
}

static uint64_t phone_key(struct slice text)
{
    uint64_t key = 0;
    uint64_t place = 1;

    for (size_t at = text.size; at > 0 && place < 100000000; at--)
        if (text.data[at - 1] >= '0' && text.data[at - 1] <= '9') {
            key += (uint64_t)(text.data[at - 1] - '0') * place;
            place *= 10;
        }
    return place == 1 ? 0 : key + place;
}

bool traits_set(struct traits *traits, enum trait trait, struct slice text)
{
    uint64_t *key = &traits->key[trait];

    *key = 0;
    if (trait == TRAIT_JOINED)
        traits->rough_joined =
            text.size > 3 && memcmp(text.data + text.size - 3, "-01", 3) == 0;
    if (text_trim(text).size == 0)
        return true;
    if (trait == TRAIT_PHONE) {
        *key = phone_key(text);
        return true;
    }
    if (trait == TRAIT_JOINED)
        return text_key_normalised(text, key);
    *key = spelling_name_key(text);
    return true;
}

struct likeness traits_compare(const struct traits *a, const struct traits *b)
{
    struct likeness likeness = { 0 };

    for (int trait = 0; trait < TRAIT_COUNT; trait++) {
        if (a->key[trait] == 0 || b->key[trait] == 0)
            continue;
        if (a->key[trait] == b->key[trait]) {
            likeness.same++;
            likeness.certain += trait == TRAIT_PHONE ||
                                (trait == TRAIT_JOINED && !a->rough_joined && !b->term_start);
        } else if (likeness.differ++ == 0)
            likeness.other = (enum trait)trait;
    }
    if (a->key[TRAIT_PHONE] != 0 && b->key[TRAIT_PHONE] != 0) {
        likeness.same_phone = a->key[TRAIT_PHONE] == b->key[TRAIT_PHONE];
        likeness.other_phone = !likeness.same_phone;
    }
    if (a->key[TRAIT_JOINED] != 0 && b->key[TRAIT_JOINED] != 0 &&
        a->key[TRAIT_JOINED] != b->key[TRAIT_JOINED]) {
        likeness.other_joined = !b->term_start;
        likeness.differ -= b->term_start && likeness.differ == 1;
    }
    return likeness;
}

bool likeness_is_none(const struct likeness *likeness)
{
    return likeness->same == 0 && likeness->differ > 1;
}
