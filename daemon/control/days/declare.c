/* SPDX-License-Identifier: MPL-2.0 */
/* declare.c - Handle "days.declare" and "days.withdraw", which only HQ may run. */
#include "daemon/control/commands.h"
#include "daemon/control/days/class_changes.h"
#include "daemon/control/days/day.h"
#include "daemon/control/form.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/days/days.h"
#include "daemon/days/ledger.h"
#include "daemon/days/payment.h"
#include "daemon/days/result.h"
#include "daemon/own/year.h"
#include "daemon/records/calendar.h"
#include "daemon/records/classes.h"
#include "daemon/records/day_start.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"
#include "proto/members/day.h"

#include <stdio.h>

static enum status get_today(struct request *request, int32_t *out_today)
{
    if (today_by_clock() == 0)
        return request_refuse(request, REFUSAL("clock"), REFUSED, "set this machine's clock",
                              "this machine's clock shows a date before 2024");
    *out_today = day_today(request->node);
    return OK;
}

/* --- declaring ---------------------------------------------------------------------------- */

static const char rates_remedy[] =
    "--currency EUR --rate individual=12.50 --rate organization=300";

/* Set one rate, or remove it if its value is nil. */
static enum status read_rate(struct request *request, struct slice name,
                             struct mp_reader *reader, struct day_terms *out)
{
    const bool removes = mp_take_nil(reader);
    const int64_t rate = removes ? 0 : mp_read_int(reader);
    char quote[CONTROL_QUOTE_SIZE];
    struct classes classes;
    const enum status status = classes_get(request->node, &classes);

    if (status != OK)
        return request_store_error(request, status);
    if (reader->status != OK || rate < -DAY_RATE_MAX || rate > DAY_RATE_MAX)
        return request_refuse(request, REFUSAL("amount-too-large"), USAGE, rates_remedy,
                              "a rate can have at most 15 digits, including its decimals");
    if ((!removes && class_name_is_valid(name) && classes_find(&classes, name) == NULL) ||
        !terms_set_rate(out, name, removes ? NULL : &rate))
        return request_error(request, USAGE, "chapterctl classes   (lists the classes)",
                             "\"%s\" is not a kind of member (individual, organization or "
                             "affiliate), a declared class or the word chapter",
                             request_quote(name, quote));
    return OK;
}

static enum status read_rates(struct request *request, struct day_terms *out)
{
    const struct argument *currency = ARGUMENT(request, currency);
    const struct argument *rates = ARGUMENT(request, rates);
    struct slice last = SLICE_NONE;
    struct mp_reader reader;
    enum status status;

    if (!currency->given && !rates->given &&
        (out->purpose != FOR_DUES || out->currency[0] != '\0'))
        return OK;
    if (!currency->given || !rates->given)
        return request_refuse(request, REFUSAL("rates-required", .field = "currency"), USAGE,
                              rates_remedy, "dues need a currency and rates");
    if ((status = form_currency(request, currency->text)) != OK)
        return status;
    if (!slice_is_text(currency->text, out->currency))
        terms_clear_rates(out);
    (void)slice_copy_text(currency->text, out->currency, sizeof out->currency);
    mp_reader_init(&reader, rates->text);
    for (size_t left = mp_read_map(&reader, SIZE_MAX); left > 0; left--)
        if ((status = read_rate(request, mp_read_key(&reader, &last), &reader, out)) != OK)
            return status;
    if (out->purpose == FOR_NOTHING)
        out->purpose = FOR_DUES;
    return OK;
}

/* Keep the declared terms that the request omits, so that correcting a rate does not cancel an
 * election. */
static enum status read_terms(struct request *request, struct day_terms *terms)
{
    const struct argument *purpose = ARGUMENT(request, purpose);

    if (purpose->given && (terms->purpose = day_purpose_of(purpose->text)) == FOR_COUNT)
        return request_error(request, USAGE, "chapterctl help days declare",
                             "the purpose of a count date must be dues, election or report");
    if (ARGUMENT(request, paid_up)->given)
        terms->paid_up = ARGUMENT(request, paid_up)->flag;
    return read_rates(request, terms);
}

static enum status check_payment(struct request *request, const struct day_terms *terms)
{
    const struct argument *due = ARGUMENT(request, due);

    if (terms->currency[0] == '\0')
        return request_refuse(request, REFUSAL("rates-required", .field = "currency"), USAGE,
                              rates_remedy,
                              "a due date and payment instructions need a date with dues");
    if (due->given && (int32_t)due->number < terms->date)
        return request_refuse(request, REFUSAL("due-too-early", .field = "due"), USAGE,
                              "choose a later due date",
                              "the due date cannot be before the count date");
    if (ARGUMENT(request, payment)->text.size > PAYMENT_TEXT_MAX)
        return request_refuse(
            request, REFUSAL("too-long", .field = "payment", .limit = PAYMENT_TEXT_MAX), USAGE,
            "shorten the text", "payment instructions can have at most %d bytes",
            PAYMENT_TEXT_MAX);
    return OK;
}

static enum status set_payment(struct request *request, int32_t date)
{
    const struct argument *text = ARGUMENT(request, payment);
    const int32_t due = (int32_t)ARGUMENT(request, due)->number;

    return payment_set(request->node, date, ARGUMENT(request, due)->given ? &due : NULL,
                       text->given ? &text->text : NULL);
}

/* R23.2: check a declaration that comes with less than the required notice.  To count, a
 * chapter must know only the date and whether it is for an election. */
static enum status check_late(struct request *request, const struct ledger_day *held,
                              const struct day_terms *terms, int32_t earliest)
{
    struct node *node = request->node;
    const bool was_election = held->day.result.terms.purpose == FOR_ELECTION;
    const bool is_counted =
        held->opened || (terms->date >= day_start_coming(node) &&
                         calendar_is_count_date(node->calendar, terms->date));
    char remedy[CONTROL_TEXT_SIZE];
    char text[DATE_TEXT_SIZE];

    if (is_counted && was_election && terms->paid_up != held->day.result.terms.paid_up)
        return request_refuse(
            request, REFUSAL("election-fixed", .field = "paid_up", .limit = DAY_NOTICE_DAYS),
            REFUSED, "leave out --paid-up and --no-paid-up",
            "who may vote can be changed only until %d days before the election",
            DAY_NOTICE_DAYS);
    if (is_counted && was_election)
        return terms->purpose == FOR_ELECTION
                   ? OK
                   : request_refuse(request,
                                    REFUSAL("election-fixed", .field = "purpose",
                                            .limit = DAY_NOTICE_DAYS),
                                    REFUSED, "leave out --for to change only the rates",
                                    "the purpose of an election can be changed only until %d "
                                    "days before it",
                                    DAY_NOTICE_DAYS);
    if (is_counted && terms->purpose != FOR_ELECTION)
        return OK;
    (void)snprintf(remedy, sizeof remedy, "choose %s or a later date",
                   date_format(earliest, text));
    return request_refuse(
        request,
        REFUSAL("date-too-soon", .field = "date", .date = text, .limit = DAY_NOTICE_DAYS),
        REFUSED, remedy,
        "%s must be declared at least %d days in advance, so that a chapter "
        "that is offline for a week still learns of it",
        is_counted ? "an election" : "a count date", DAY_NOTICE_DAYS);
}

static enum status check_date(struct request *request, const struct ledger_day *held,
                              int32_t today)
{
    const struct calendar *calendar = request->node->calendar;
    const int32_t date = held->day.result.terms.date;
    char text[DATE_TEXT_SIZE];

    (void)date_format(date, text);
    if (held->day.closed)
        return request_refuse(request, REFUSAL("count-closed", .field = "date"), REFUSED,
                              "declare another count date",
                              "%s is closed, so its purpose and its rates are final", text);
    if (held->opened && restored_awaits_surplus(request->node))
        return request_refuse(
            request, REFUSAL("busy"), REFUSED, "try again in a minute",
            "HQ has just recovered or replaced its keys, and a chapter may still send back a "
            "result of this count");
    if (date > today + DAY_AHEAD_DAYS_MAX)
        return request_refuse(
            request, REFUSAL("date-too-far", .field = "date", .limit = DAY_AHEAD_YEARS_MAX),
            REFUSED, "check the year and this machine's clock",
            "%s is more than %d years in the future", text, DAY_AHEAD_YEARS_MAX);
    if (calendar->count >= CALENDAR_DAYS_MAX / 2 && calendar_find(calendar, date) == NULL)
        return request_refuse(
            request, REFUSAL("too-many-dates"), REFUSED,
            "use the first of a month, which is always a count date",
            "no more count dates can be declared because there are already %zu",
            calendar->count);
    return OK;
}

/* The grace period decides who is counted, so no default may stand in for HQ's choice. */
static enum status check_grace(struct request *request, int32_t date)
{
    if (!year_of(request->node).asks_grace ||
        calendar_find(request->node->calendar, date) != NULL)
        return OK;
    return request_refuse(request, REFUSAL("grace-unset", .field = "grace_days"), REFUSED,
                          YEAR_GRACE_REMEDY,
                          "choose a grace period (grace_days) before you declare a count "
                          "date. " YEAR_GRACE_PRICE);
}

/* Replace the terms, and record the rates that chapters may have relied on.  If the change is
 * late, they may also have relied on there being no dues. */
static void set_terms(struct node *node, struct day *day, const struct day_terms *terms,
                      bool late)
{
    if (!day_rates_equal(&day->result.terms, terms) &&
        (late || day->result.terms.currency[0] != '\0'))
        day_keep_rates(day, today_stamp_s(node));
    day->result.terms = *terms;
}

enum status control_days_declare(struct request *request, struct mp_writer *writer)
{
    const bool pays = ARGUMENT(request, due)->given || ARGUMENT(request, payment)->given;
    const bool declares = !pays || ARGUMENT(request, purpose)->given ||
                          ARGUMENT(request, rates)->given || ARGUMENT(request, paid_up)->given;
    struct day_terms terms;
    struct ledger_day held;
    int32_t today = 0;
    bool late;
    enum status status = day_await_ledger(request);

    if (status != OK)
        return status;
    if ((status = ledger_get_day(request->node, (int32_t)ARGUMENT(request, date)->number,
                                 &held)) != OK)
        return request_store_error(request, status);
    terms = held.day.result.terms;
    if ((status = read_terms(request, &terms)) != OK || (status = day_may_act(request)) != OK ||
        (pays && (status = check_payment(request, &terms)) != OK))
        return status;
    /* How to pay can be corrected even after the date is closed. */
    if (!declares)
        return day_answer(request, set_payment(request, terms.date), writer);
    if ((status = get_today(request, &today)) != OK ||
        (status = check_date(request, &held, today)) != OK)
        return status;
    late = terms.date < today + DAY_NOTICE_DAYS;
    if (late && (status = check_late(request, &held, &terms, today + DAY_NOTICE_DAYS)) != OK)
        return status;
    if ((status = check_grace(request, terms.date)) != OK)
        return status;
    if (terms.purpose != FOR_ELECTION)
        terms.no_vote.count = 0;
    else if (!late && (status = class_changes_copy(request, &terms)) != OK)
        return status;
    set_terms(request->node, &held.day, &terms, late);
    held.day.withdrawn = false;
    if ((status = result_declare(request->node, &held.day)) == OK && pays)
        status = set_payment(request, terms.date);
    return day_answer(request, status, writer);
}

/* --- withdrawing -------------------------------------------------------------------------- */

/* R23.21 */
enum status control_days_withdraw(struct request *request, struct mp_writer *writer)
{
    const struct day_terms none = { .date = (int32_t)ARGUMENT(request, date)->number };
    char text[DATE_TEXT_SIZE];
    struct ledger_day held;
    int32_t today = 0;
    enum status status;

    if ((status = day_may_act(request)) != OK ||
        (status = day_of_request(request, DAY_ANY, &held)) != OK ||
        (status = get_today(request, &today)) != OK)
        return status;
    if (today_doubt_text(request->node) != NULL)
        return request_refuse(
            request, REFUSAL("clock"), REFUSED, "chapterctl status",
            "HQ cannot tell whether that date has begun, because %s. Nothing was changed.",
            today_doubt_text(request->node));
    (void)date_format(none.date, text);
    if (none.date <= today)
        return request_refuse(request, REFUSAL("count-begun"), REFUSED,
                              held.day.closed
                                  ? "declare another count date"
                                  : "if you do not need this count, do not close it",
                              "%s has already begun and cannot be withdrawn", text);
    if (calendar_find(request->node->calendar, none.date) == NULL)
        return request_refuse(request, REFUSAL("no-count"), REFUSED, "chapterctl days list",
                              "nothing is declared for %s. The first of each month is always a "
                              "count date.",
                              text);
    set_terms(request->node, &held.day, &none, false);
    held.day.withdrawn = true;
    if ((status = result_declare(request->node, &held.day)) != OK ||
        (status = payment_clear(request->node, none.date)) != OK)
        return day_answer(request, status, writer);
    const size_t map = mp_map_begin(writer);
    value_write_key_date(writer, "date", none.date);
    mp_write_key_bool(writer, "still_counted",
                      calendar_is_count_date(calendar_of(request->node), none.date));
    mp_map_end(writer, map);
    return OK;
}
