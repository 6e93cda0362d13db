/* SPDX-License-Identifier: MPL-2.0 */
/* bill.c - Apply a count date's rates to a chapter's members. */
#include "proto/members/bill.h"

#include <stdio.h>
#include <stdlib.h>

static void list_items(const struct day_terms *terms, struct bill *out)
{
    for (int kind = 0; kind < KINDS; kind++) {
        struct named_rate *price = &out->items[out->count++].price;

        (void)snprintf(price->name, sizeof price->name, "%s",
                       member_kind_name((enum member_kind)(kind + 1)));
        price->rate = terms->rates[kind];
    }
    for (size_t i = 0; i < terms->class_rate_count; i++)
        out->items[out->count++].price = terms->class_rates[i];
    if (terms->chapter_rate != 0)
        out->items[out->count++] =
            (struct bill_item){ { RATE_OF_CHAPTER, terms->chapter_rate }, 1 };
}

/* A member pays the rate of their class if it has one, and otherwise that of their kind. */
static void add_line(const struct day_terms *terms, const struct breakdown_line *line,
                     struct bill *out)
{
    const struct named_rate *own = terms_class_rate(terms, line->name);

    for (int kind = 0; kind < KINDS; kind++) {
        const uint32_t billed = breakdown_billed(terms, line, kind);

        out->items[own != NULL ? KINDS + (own - terms->class_rates) : kind].count += billed;
        out->billed[kind] += billed;
        out->not_billed += line->active[kind] - line->extra[kind].active - billed;
        out->elsewhere += line->extra[kind].active;
    }
}

bool bill_compute(const struct day_terms *terms, const struct breakdown *breakdown,
                  struct bill *out)
{
    *out = (struct bill){ .count = 0 };
    list_items(terms, out);
    for (size_t i = 0; i < breakdown->count; i++)
        add_line(terms, &breakdown->lines[i], out);
    for (size_t i = 0; i < out->count; i++) {
        const int64_t count = (int64_t)out->items[i].count;
        const int64_t rate = out->items[i].price.rate;

        if (rate != 0 && count > (DAY_DUES_MAX - out->volume) / llabs(rate))
            return false;
        out->volume += count * llabs(rate);
        out->amount += count * rate;
    }
    return true;
}
