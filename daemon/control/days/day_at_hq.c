/* SPDX-License-Identifier: MPL-2.0 */
/* day_at_hq.c - Handle "days.declare", "days.open" and "days.close", which only HQ may run. */
#include "daemon/control/commands.h"
#include "daemon/control/days/day.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/days/days.h"
#include "daemon/days/ledger.h"
#include "daemon/days/result.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/date.h"
#include "proto/day.h"

#include <stdio.h>
#include <string.h>

#define OPEN_WAIT_MS 120000
#define AHEAD_YEARS_MAX 5 /* catches typos, since a count date cannot be withdrawn */

static enum status may_act(struct request *request)
{
    if (!request->node->self->is_hq)
        return request_error(request, REFUSED,
                             "ask HQ. To see the existing count dates: chapterctl days list",
                             "only HQ can declare, open and close count dates");
    return server_may_write(request);
}

static enum status answer(struct request *request, enum status status, struct mp_writer *writer)
{
    if (status == TOO_LARGE)
        return request_error(request, status,
                             "chapterctl chapters edit hq --records-max N --bytes-max SIZE",
                             "HQ's own data has reached its size limit");
    return status == OK ? day_show(request, writer) : status;
}

/* --- declaring ---------------------------------------------------------------------------- */

static enum status read_rates(struct request *request, struct day_terms *out)
{
    static const char remedy[] =
        "--currency EUR --rate individual=12.50 --rate organization=300";
    const struct argument *currency = ARGUMENT(request, currency);
    const struct argument *rates = ARGUMENT(request, rates);
    struct slice last = SLICE_NONE;
    char quote[CONTROL_QUOTE_SIZE];
    struct mp_reader reader;

    if (!currency->given && !rates->given &&
        (out->purpose != FOR_DUES || out->currency[0] != '\0'))
        return OK;
    if (!currency->given || !rates->given)
        return request_error(request, USAGE, remedy, "dues need a currency and rates");
    if (!slice_is_text(currency->text, out->currency))
        memset(out->rates, 0, sizeof out->rates);
    if (!slice_copy_text(currency->text, out->currency, sizeof out->currency) ||
        strspn(out->currency, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != 3)
        return request_error(request, USAGE, remedy,
                             "\"%s\" is not a three-letter currency code",
                             request_quote(currency->text, quote));
    mp_reader_init(&reader, rates->text);
    for (size_t left = mp_read_map(&reader, SIZE_MAX); left > 0; left--) {
        const struct slice name = mp_read_key(&reader, &last);
        const enum member_kind kind = member_kind_of(name);
        const int64_t rate = mp_read_int(&reader);

        if (kind == KIND_NONE)
            return request_error(
                request, USAGE, remedy,
                "\"%s\" is not a kind of member (individual, organization or affiliate)",
                request_quote(name, quote));
        if (reader.status != OK || rate < -INT32_MAX || rate > INT32_MAX)
            return request_error(request, USAGE, remedy,
                                 "a rate can be at most %d in the currency's smallest unit",
                                 INT32_MAX);
        out->rates[kind - 1] = (int32_t)rate;
    }
    if (out->purpose == FOR_NOTHING)
        out->purpose = FOR_DUES;
    return OK;
}

/* Keep the declared terms that the request omits, so that correcting a rate does not cancel an
 * election. */
static enum status read_terms(struct request *request, struct day_terms *out)
{
    const int32_t date = (int32_t)ARGUMENT(request, date)->number;
    const struct argument *purpose = ARGUMENT(request, purpose);
    struct ledger_day held;
    const enum status status = ledger_get_day(request->node, date, &held);

    if (status != OK)
        return request_store_error(request, status);
    *out = held.day.result.terms;
    out->date = date;
    if (purpose->given && (out->purpose = day_purpose_of(purpose->text)) == FOR_COUNT)
        return request_error(request, USAGE, "chapterctl help days declare",
                             "the purpose of a count date must be dues, election or report");
    return read_rates(request, out);
}

/* R23.2 */
enum status control_days_declare(struct request *request, struct mp_writer *writer)
{
    struct day_terms terms = { .date = 0 };
    const struct calendar *calendar = calendar_of(request->node);
    const int32_t today = day_start_today();
    const int32_t earliest =
        (today > calendar->newest ? today : calendar->newest) + DAY_NOTICE_DAYS;
    char remedy[CONTROL_TEXT_SIZE];
    char text[DATE_TEXT_SIZE];
    enum status status;

    if ((status = read_terms(request, &terms)) != OK || (status = may_act(request)) != OK)
        return status;
    if (today == 0)
        return request_error(request, REFUSED, "set this machine's clock",
                             "this machine's clock shows a date before 2024");
    if (terms.date < earliest) {
        (void)snprintf(remedy, sizeof remedy, "choose %s or a later date",
                       date_format(earliest, text));
        return request_error(
            request, REFUSED, remedy,
            "a count date must be declared or changed at least %d days in advance, so that a "
            "chapter that is offline for a week still learns of it",
            DAY_NOTICE_DAYS);
    }
    if (terms.date > today + AHEAD_YEARS_MAX * 366)
        return request_error(request, REFUSED, "check the year and this machine's clock",
                             "%s is more than %d years in the future",
                             date_format(terms.date, text), AHEAD_YEARS_MAX);
    if (calendar->count >= CALENDAR_DAYS_MAX / 2 && calendar_find(calendar, terms.date) == NULL)
        return request_error(
            request, REFUSED, "use the first of a month, which is always a count date",
            "no more count dates can be declared because there are already %zu",
            calendar->count);
    return answer(request, result_declare(request->node, &terms), writer);
}

/* --- opening ------------------------------------------------------------------------------ */

enum status control_days_open(struct request *request, struct mp_writer *writer)
{
    const int32_t date = (int32_t)ARGUMENT(request, date)->number;
    struct node *node = request->node;
    char text[DATE_TEXT_SIZE];
    struct ledger_day held;
    enum status status;

    if ((status = day_of_request(request, DAY_ANY, &held)) != OK)
        return status;
    if (node->self->is_hq && calendar_is_opened(node->calendar, date))
        return day_show(request, writer);
    if (node->self->is_hq && date > day_start_today())
        return request_error(request, REFUSED,
                             "wait for the count to start automatically at 00:00 UTC, or "
                             "correct this machine's clock",
                             "%s has not begun yet according to HQ's clock",
                             date_format(date, text));
    if (node->self->is_hq)
        day_start_confirm(node, date);
    if ((status = may_act(request)) != OK)
        return status;
    if (node->day_start->no_room)
        return answer(request, TOO_LARGE, writer);
    if (turn_now(node) >= request->arrived_ms + OPEN_WAIT_MS)
        return request_error(request, TIMEOUT, "chapterctl status",
                             "the count could not be started yet");
    request->due_ms = turn_now(node) + 1000;
    return AGAIN;
}

/* --- closing ------------------------------------------------------------------------------ */

static enum status read_without(struct request *request, const struct day *day,
                                bool out[ORIGINS_MAX])
{
    const struct argument *without = ARGUMENT(request, without);
    char quote[CONTROL_QUOTE_SIZE];
    struct mp_reader reader;

    if (!without->given)
        return OK;
    mp_reader_init(&reader, without->text);
    for (size_t left = mp_read_array(&reader, SIZE_MAX); left > 0; left--) {
        const struct slice code = mp_read_str(&reader, SIZE_MAX);
        size_t i = 0;

        while (i < day->result.count && !slice_is_text(code, day->tallies[i].code))
            i++;
        if (i == day->result.count)
            return request_error(request, NOT_FOUND, "chapterctl chapters list",
                                 "\"%s\" is not one of the chapters counted on that date",
                                 request_quote(code, quote));
        out[i] = true;
    }
    return OK;
}

/* R23.15: the operator must name every chapter that has no valid tally, and must not name one
 * whose tally matches HQ's rows. */
static enum status check_without(struct request *request, const struct day *day,
                                 bool without[ORIGINS_MAX])
{
    char remedy[CONTROL_TEXT_SIZE];
    char codes[CONTROL_TEXT_SIZE / 2] = "";
    char text[DATE_TEXT_SIZE];
    bool named = true;
    size_t used = 0;
    enum status status = read_without(request, day, without);

    (void)snprintf(remedy, sizeof remedy,
                   "chapterctl days show %s   (shows why, and how to close the count)",
                   date_format(day->result.terms.date, text));
    for (size_t i = 0; i < day->result.count && status == OK; i++) {
        const char *code = day->tallies[i].code;
        struct ledger_entry entry;
        enum ledger_slot slot;

        if (ledger_get_counting(request->node, day, i, &entry, &slot) != OK ||
            (strcmp(code, "hq") == 0 && !hq_keys_have(request->node, entry.record.tally.key)))
            return request_error(
                request, REFUSED, "declare another count date",
                "HQ has no valid signed figures from %s and no count of its own to use instead",
                code);
        if (slot == LEDGER_FIRST && without[i] &&
            (entry.comparison.verdict != VERDICT_NOT_HELD ||
             ledger_get(request->node, day->result.terms.date, code, LEDGER_HQ_DRAFT, &entry) !=
                 OK))
            return request_error(request, REFUSED, remedy,
                                 "%s has signed its figures and cannot be left out", code);
        named &= slot == LEDGER_FIRST || without[i];
        if (slot != LEDGER_FIRST && used < sizeof codes)
            used += (size_t)snprintf(codes + used, sizeof codes - used, "%s%s",
                                     used == 0 ? "" : ",", code);
    }
    if (status != OK || named)
        return status;
    if (used < sizeof codes)
        (void)snprintf(remedy, sizeof remedy,
                       "chapterctl days close %s --without %s   (permanently uses HQ's own "
                       "count instead; you can also wait)",
                       text, codes);
    return request_error(request, REFUSED, remedy, "valid signed figures are missing from %s%s",
                         codes, used < sizeof codes ? "" : "...");
}

enum status control_days_close(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const struct feed_mark *mine = feeds_own_mark(node);
    bool without[ORIGINS_MAX] = { false };
    struct ledger_day held;
    enum status status;

    if ((status = may_act(request)) != OK ||
        (status = day_of_request(request, DAY_OPENED, &held)) != OK)
        return status;
    if (held.day.closed)
        return request_error(
            request, EXISTS,
            "to correct the figures, declare a new count date: chapterctl help days declare",
            "that count is already closed and cannot be changed");
    if (days_await_surplus(node))
        return request_error(request, REFUSED, "try again in a minute",
                             "HQ has just recovered, and a chapter may still send back an "
                             "earlier result of this count");
    if (memcmp(hq_keys_at(node, mine->epoch, mine->seq), node->self->identity.sign.public_key,
               KEY_SIZE) != 0)
        return request_error(request, REFUSED, "try again in a second",
                             "HQ's signing key is being replaced");
    if ((status = check_without(request, &held.day, without)) != OK)
        return status;
    return answer(request, result_close(node, &held.day, without), writer);
}
