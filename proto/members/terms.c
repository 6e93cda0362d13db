/* SPDX-License-Identifier: MPL-2.0 */
/* terms.c - Keep the rates of a count date, and encode them. */
#include "proto/members/terms.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const purposes[FOR_COUNT] = { "", "dues", "election", "report" };

const char *day_purpose_name(enum day_purpose purpose)
{
    return purposes[purpose];
}

enum day_purpose day_purpose_of(struct slice name)
{
    int purpose = 0;

    while (purpose < FOR_COUNT && !slice_is_text(name, purposes[purpose]))
        purpose++;
    return (enum day_purpose)purpose;
}

/* --- rates -------------------------------------------------------------------------------- */

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct named_rate *)a)->name, ((const struct named_rate *)b)->name);
}

static bool set_class_rate(struct day_terms *terms, struct slice name, const int64_t *rate)
{
    struct named_rate *list = terms->class_rates;
    size_t at = 0;

    while (at < terms->class_rate_count && !slice_is_text(name, list[at].name))
        at++;
    if (at < terms->class_rate_count)
        list[at] = list[--terms->class_rate_count];
    if (rate != NULL) {
        if (terms->class_rate_count == CLASSES_MAX)
            return false;
        list[terms->class_rate_count].rate = *rate;
        (void)slice_copy_text(name, list[terms->class_rate_count++].name, CLASS_NAME_SIZE);
    }
    qsort(list, terms->class_rate_count, sizeof *list, compare_names);
    return true;
}

bool terms_set_rate(struct day_terms *terms, struct slice name, const int64_t *rate)
{
    const enum member_kind kind = member_kind_of(name);

    if (kind != KIND_NONE)
        terms->rates[kind - 1] = rate != NULL ? *rate : 0;
    else if (slice_is_text(name, RATE_OF_CHAPTER))
        terms->chapter_rate = rate != NULL ? *rate : 0;
    else
        return class_name_is_valid(name) && set_class_rate(terms, name, rate);
    return true;
}

void terms_clear_rates(struct day_terms *terms)
{
    memset(terms->rates, 0, sizeof terms->rates);
    terms->chapter_rate = 0;
    terms->class_rate_count = 0;
}

size_t terms_list_rates(const struct day_terms *terms, struct named_rate out[RATES_MAX])
{
    size_t count = terms->class_rate_count;

    memcpy(out, terms->class_rates, count * sizeof *out);
    for (int kind = 0; kind < KINDS; kind++) {
        (void)snprintf(out[count].name, CLASS_NAME_SIZE, "%s",
                       member_kind_name((enum member_kind)(kind + 1)));
        out[count++].rate = terms->rates[kind];
    }
    if (terms->chapter_rate != 0)
        out[count++] = (struct named_rate){ RATE_OF_CHAPTER, terms->chapter_rate };
    qsort(out, count, sizeof *out, compare_names);
    return count;
}

const struct named_rate *terms_class_rate(const struct day_terms *terms, const char *name)
{
    for (size_t i = 0; i < terms->class_rate_count; i++)
        if (strcmp(terms->class_rates[i].name, name) == 0)
            return &terms->class_rates[i];
    return NULL;
}

bool terms_bill_by_breakdown(const struct day_terms *terms)
{
    return terms->class_rate_count != 0 || (terms->paid_up && terms->currency[0] != '\0');
}

bool terms_vote_by_breakdown(const struct day_terms *terms)
{
    return terms->no_vote.count != 0 || terms->paid_up;
}

bool terms_bill_by_kind(const struct day_terms *terms)
{
    return !terms_bill_by_breakdown(terms) && terms->chapter_rate == 0;
}

bool day_rates_are_large(const struct day_terms *terms)
{
    for (int kind = 0; kind < KINDS; kind++)
        if (llabs(terms->rates[kind]) > INT32_MAX)
            return true;
    return false;
}

bool day_rates_equal(const struct day_terms *a, const struct day_terms *b)
{
    struct named_rate left[RATES_MAX];
    struct named_rate right[RATES_MAX];
    const size_t count = terms_list_rates(a, left);

    if (strcmp(a->currency, b->currency) != 0 || terms_list_rates(b, right) != count)
        return false;
    for (size_t i = 0; i < count; i++)
        if (strcmp(left[i].name, right[i].name) != 0 || left[i].rate != right[i].rate)
            return false;
    return a->paid_up == b->paid_up || a->currency[0] == '\0';
}

/* --- encoding ----------------------------------------------------------------------------- */

static void read_currency(struct mp_reader *reader, struct day_terms *out)
{
    mp_read_text(reader, out->currency, sizeof out->currency);
    if (strspn(out->currency, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != 3)
        mp_fail(reader, INVALID);
}

static int64_t read_rate(struct mp_reader *reader, int64_t max)
{
    const int64_t rate = mp_read_int(reader);

    if (rate >= -max && rate <= max)
        return rate;
    mp_fail(reader, INVALID);
    return 0;
}

void terms_write_rates(struct mp_writer *writer, const struct day_terms *terms)
{
    if (terms->currency[0] == '\0') {
        mp_write_nil(writer);
        return;
    }
    mp_write_array(writer, 1 + KINDS);
    mp_write_text(writer, terms->currency);
    for (int kind = 0; kind < KINDS; kind++)
        mp_write_int(writer, terms->rates[kind]);
}

void terms_read_rates(struct mp_reader *reader, int64_t max, struct day_terms *out)
{
    if (mp_take_nil(reader))
        return;
    mp_read_array_exact(reader, 1 + KINDS);
    read_currency(reader, out);
    for (int kind = 0; kind < KINDS; kind++)
        out->rates[kind] = read_rate(reader, max);
}

void terms_write_class_rates(struct mp_writer *writer, const struct day_terms *terms)
{
    struct named_rate list[RATES_MAX];
    const size_t count = terms_list_rates(terms, list);

    if (terms->currency[0] == '\0') {
        mp_write_nil(writer);
        return;
    }
    mp_write_array(writer, 2);
    mp_write_text(writer, terms->currency);
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++) {
        mp_write_array(writer, 2);
        mp_write_text(writer, list[i].name);
        mp_write_int(writer, list[i].rate);
    }
}

void terms_read_class_rates(struct mp_reader *reader, struct day_terms *out)
{
    struct slice last = SLICE_NONE;

    if (mp_take_nil(reader))
        return;
    terms_clear_rates(out);
    mp_read_array_exact(reader, 2);
    read_currency(reader, out);
    for (size_t left = mp_read_array(reader, RATES_MAX); left > 0; left--) {
        mp_read_array_exact(reader, 2);
        const struct slice name = mp_read_key(reader, &last);
        const int64_t rate = read_rate(reader, DAY_RATE_MAX);

        if (!terms_set_rate(out, name, &rate))
            mp_fail(reader, INVALID);
    }
}

void terms_write_no_vote(struct mp_writer *writer, const struct day_terms *terms)
{
    mp_write_array(writer, terms->no_vote.count);
    for (size_t i = 0; i < terms->no_vote.count; i++)
        mp_write_text(writer, terms->no_vote.list[i].name);
}

void terms_read_no_vote(struct mp_reader *reader, struct day_terms *out)
{
    struct slice last = SLICE_NONE;

    for (size_t left = mp_read_array(reader, CLASSES_MAX); left > 0; left--) {
        const struct slice name = mp_read_key(reader, &last);

        if (!class_name_is_valid(name) || !classes_set(&out->no_vote, name, false))
            mp_fail(reader, INVALID);
    }
}
