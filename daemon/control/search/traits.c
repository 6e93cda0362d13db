/* SPDX-License-Identifier: MPL-2.0 */
/* traits.c - Compute the keys of a member's external id, e-mail address and name. */
#include "daemon/control/search/traits.h"
#include "daemon/control/members/record.h"
#include "proto/base/text_key.h"
#include "proto/members/person.h"

const char *traits_field(enum trait trait)
{
    static const char *const fields[TRAIT_COUNT] = { "external_id", "email", "name" };

    return fields[trait];
}

bool traits_key(enum trait trait, struct slice text, uint64_t *out_key)
{
    *out_key = 0;
    if (text.size == 0 || text_trim(text).size == 0)
        return true;
    if (trait != TRAIT_NAME)
        return trait == TRAIT_EMAIL ? person_address_key(text, out_key)
                                    : text_key_normalised(text, out_key);
    *out_key = person_name_key(text);
    return true;
}

bool traits_of_member(const struct record_view *member, struct traits *out)
{
    for (enum trait trait = 0; trait < TRAIT_COUNT; trait++) {
        struct slice text = SLICE_NONE;

        (void)record_view_text(member, traits_field(trait), &text);
        if (!traits_key(trait, text, &out->keys[trait]))
            return false;
    }
    return true;
}

bool traits_of_fields(struct slice fields, struct traits *out)
{
    const struct change change = { .value[TIER_FEDERATION] = fields };
    const struct record_view view = { .change = &change };

    return traits_of_member(&view, out);
}
