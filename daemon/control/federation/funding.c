/* SPDX-License-Identifier: MPL-2.0 */
/* funding.c - Handle the "funding" commands, which record, list and total HQ's income. */
#include "daemon/control/commands.h"
#include "daemon/control/form.h"
#include "daemon/control/listing.h"
#include "daemon/control/values.h"
#include "daemon/own/typed_records.h"
#include "daemon/turn/feeds.h"
#include "proto/members/governance.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistr.h>

#define HQ_ALONE "can change the federation's income records"

struct incomes {
    struct income *list;
    size_t count;
};

typedef int income_order(const void *a, const void *b);

static void incomes_done(struct incomes *incomes)
{
    free(incomes->list);
}

/* Two currencies are never added up. */
static int by_source(const void *a, const void *b)
{
    const struct income *left = a;
    const struct income *right = b;
    const int order =
        u8_cmp2(left->source.data, left->source.size, right->source.data, right->source.size);

    return order != 0 ? order : strcmp(left->currency, right->currency);
}

static int by_year(const void *a, const void *b)
{
    const struct income *left = a;
    const struct income *right = b;

    return left->year != right->year ? (int)left->year - (int)right->year
                                     : strcmp(left->currency, right->currency);
}

static int by_both(const void *a, const void *b)
{
    return by_year(a, b) != 0 ? by_year(a, b) : by_source(a, b);
}

static enum status load(struct node *node, income_order *order, struct incomes *incomes)
{
    struct typed_records records =
        typed_records_of(node, feeds_find(node, "hq"), RECORD_INCOME);
    struct change record;

    if ((incomes->list = calloc(TYPED_RECORDS_MAX, sizeof *incomes->list)) == NULL)
        return NO_MEMORY;
    while (typed_records_next(&records, &record))
        incomes->count += income_read(&record, &incomes->list[incomes->count]);
    qsort(incomes->list, incomes->count, sizeof *incomes->list, order);
    return OK;
}

static void write_money(struct mp_writer *writer, int64_t amount, const char *currency)
{
    mp_write_text(writer, "amount");
    if (currency[0] == '\0')
        mp_write_nil(writer);
    else
        mp_write_int(writer, amount);
    value_write_key_text(writer, "currency", slice_of_text(currency));
}

static void write_income(struct mp_writer *writer, const struct income *income)
{
    const size_t map = mp_map_begin(writer);
    write_money(writer, income->amount, income->currency);
    value_write_key_uuid(writer, "id", income->id);
    value_write_key_text(writer, "source", income->source);
    mp_write_key_uint(writer, "year", income->year);
    mp_map_end(writer, map);
}

/* Write the total of the entries that compare equal to *first.  Returns their number. */
static size_t write_row(struct mp_writer *writer, const struct income *first, size_t left,
                        income_order *order)
{
    int64_t amount = 0;
    size_t count = 0;
    char year[16];

    while (count < left && order(first, first + count) == 0)
        amount += first[count++].amount;
    (void)snprintf(year, sizeof year, "%u", (unsigned)first->year);
    const size_t map = mp_map_begin(writer);
    write_money(writer, amount, first->currency);
    mp_write_key_uint(writer, "entries", count);
    value_write_key_text(writer, "key", order == by_year ? slice_of_text(year) : first->source);
    mp_map_end(writer, map);
    return count;
}

enum status control_funding(struct request *request, struct mp_writer *writer)
{
    CLEANUP(incomes_done) struct incomes incomes = { NULL, 0 };
    CLEANUP(listing_done) struct listing rows = { 0 };
    const struct argument *by = ARGUMENT(request, by);
    income_order *order = slice_is_text(by->text, "year") ? by_year : by_source;
    enum status status;

    if (by->given && order != by_year && !slice_is_text(by->text, "source"))
        return form_wrong(request, "by", "must be source or year");
    status = load(request->node, order, &incomes);
    listing_init(&rows);
    for (size_t at = 0; at < incomes.count;)
        at += write_row(listing_add(&rows), incomes.list + at, incomes.count - at, order);
    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "by", order == by_year ? "year" : "source");
    listing_write(writer, "rows", &rows);
    mp_map_end(writer, map);
    return status;
}

enum status control_funding_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(incomes_done) struct incomes incomes = { NULL, 0 };
    const enum status status = load(request->node, by_both, &incomes);

    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "income");
    mp_write_array(writer, incomes.count);
    for (size_t i = 0; i < incomes.count; i++)
        write_income(writer, &incomes.list[i]);
    mp_map_end(writer, map);
    return status;
}

static enum status read_fields(struct request *request, struct income *out_income)
{
    static const char *const names[] = { "amount", "currency", "source", "year" };
    const struct slice fields = ARGUMENT(request, fields)->text;
    const struct change record = { .value = { fields, fields } };
    struct slice source = SLICE_NONE;
    enum status status;

    if ((status = form_known(request, names, COUNT_OF(names))) != OK ||
        (status = form_text(request, "source", SEAT_TEXT_MAX, false, &source)) != OK)
        return status;
    if (!income_read(&record, out_income))
        return form_refuse(request, REFUSAL("not-a-year"), "year",
                           "is required and must be a number such as 2026");
    if (out_income->currency[0] == '\0')
        return form_wrong(
            request, "amount",
            "is required, can have at most 15 digits, and needs a \"currency\" such as EUR");
    out_income->source = source;
    return form_currency(request, slice_of_text(out_income->currency));
}

enum status control_funding_add(struct request *request, struct mp_writer *writer)
{
    uint8_t bytes[TIERS_PUBLISHED][2 * SEAT_TEXT_MAX];
    struct mp_writer values[TIERS_PUBLISHED];
    struct income income = { .year = 0 };
    enum status status;

    if ((status = form_may_write(request, HQ_ALONE)) != OK ||
        (status = read_fields(request, &income)) != OK)
        return status;
    if ((status = typed_records_new_id(request->node, RECORD_INCOME, income.id)) != OK)
        return form_written(request, status);
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++) {
        mp_writer_init(&values[tier], bytes[tier], sizeof bytes[tier]);
        income_write(&values[tier], &income, (enum tier)tier);
    }
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "income");
    write_income(writer, &income);
    mp_map_end(writer, map);
    status = typed_records_put(request->node, RECORD_INCOME, income.id,
                               mp_writer_bytes(&values[TIER_FEDERATION]),
                               mp_writer_bytes(&values[TIER_HQ]));
    return form_written(request, status);
}

enum status control_funding_remove(struct request *request, struct mp_writer *writer)
{
    enum status status;

    if ((status = form_may_write(request, HQ_ALONE)) != OK ||
        (status = form_remove(request, RECORD_INCOME, "chapterctl funding list", writer)) != OK)
        return status;
    return typed_records_wipe(request->node); /* the source may be a person's name */
}
