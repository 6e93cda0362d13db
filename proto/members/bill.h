/* SPDX-License-Identifier: MPL-2.0 */
/* bill.h - Compute what one chapter owes for a count date.
 *
 * Statements, estimates and detailed certificates all get their amounts here (R23.26). */
#ifndef CHAPTERD_PROTO_BILL_H
#define CHAPTERD_PROTO_BILL_H

#include "proto/members/breakdown.h"

#define DAY_DUES_MAX ((INT64_C(1) << 53) - 1) /* exact in every program that reads JSON */

struct bill {
    size_t count;
    /* One item for each rate: first the kinds, then the classes, and last the chapter's. */
    struct bill_item {
        struct named_rate price;
        uint64_t count;
    } items[RATES_MAX];
    uint32_t billed[KINDS]; /* the members in all items */
    uint64_t not_billed;    /* expired members whom the terms leave out */
    uint64_t elsewhere;     /* linked members whose home is not this chapter */
    int64_t amount;         /* negative if HQ owes it */
    int64_t volume;         /* the amount if every rate were positive */
};

/* HQ owes itself nothing. */
static inline bool bill_applies_to(const char *code)
{
    return strcmp(code, "hq") != 0;
}

/* Returns false if the volume would exceed DAY_DUES_MAX. */
bool bill_compute(const struct day_terms *terms, const struct breakdown *breakdown,
                  struct bill *out) MUST_CHECK;

#endif
