/* SPDX-License-Identifier: MPL-2.0 */
/* day_terms.c - Write a count date's rates and voting rights into replies. */
#include "daemon/control/days/day_terms.h"
#include "daemon/control/values.h"

void day_terms_write_rates(struct mp_writer *writer, const struct day_terms *terms)
{
    struct named_rate list[RATES_MAX];
    const size_t count = terms_list_rates(terms, list);

    mp_write_text(writer, "rates");
    if (terms->currency[0] == '\0') {
        mp_write_nil(writer);
        return;
    }
    mp_write_map(writer, count);
    for (size_t i = 0; i < count; i++) {
        mp_write_text(writer, list[i].name);
        mp_write_int(writer, list[i].rate);
    }
}

void day_terms_write_former(struct mp_writer *writer, const struct day *day)
{
    mp_write_text(writer, "former_rates");
    mp_write_array(writer, day->former_count);
    for (size_t i = 0; i < day->former_count; i++) {
        const struct day_terms *terms = &day->former[i].terms;

        const size_t map = mp_map_begin(writer);
        value_write_key_text(writer, "currency", slice_of_text(terms->currency));
        if (terms->paid_up)
            mp_write_key_bool(writer, "paid_up", true);
        day_terms_write_rates(writer, terms);
        value_write_key_time(writer, "until", day->former[i].until_s);
        mp_map_end(writer, map);
    }
}

void day_terms_write_no_vote(struct mp_writer *writer, const struct day_terms *terms)
{
    mp_write_text(writer, "no_vote");
    terms_write_no_vote(writer, terms);
}
