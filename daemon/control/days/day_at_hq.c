/* SPDX-License-Identifier: MPL-2.0 */
/* day_at_hq.c - days.declare, days.open and days.close. */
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
#define AHEAD_YEARS_MAX 5 /* a day cannot be taken back; a later one is mistyped */

static enum status may_act(struct request *request)
{
    if (!request->node->self->is_hq)
        return request_error(request, REFUSED, "ask HQ; what it has said: chapterctl days list",
                             "only HQ declares, opens and closes days");
    return server_may_write(request);
}

static enum status answer(struct request *request, enum status status, struct mp_writer *writer)
{
    if (status == TOO_LARGE)
        return request_error(request, status,
                             "chapterctl chapters edit hq --records-max N --bytes-max SIZE",
                             "HQ's feed is as large as the roster allows");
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
        return request_error(request, USAGE, remedy, "\"%s\" is not the code of a currency",
                             request_quote(currency->text, quote));
    mp_reader_init(&reader, rates->text);
    for (size_t left = mp_read_map(&reader, SIZE_MAX); left > 0; left--) {
        const struct slice name = mp_read_key(&reader, &last);
        const enum member_kind kind = member_kind_of(name);
        const int64_t rate = mp_read_int(&reader);

        if (kind == KIND_NONE)
            return request_error(
                request, USAGE, remedy,
                "\"%s\" is no kind of member: individual, organization or affiliate",
                request_quote(name, quote));
        if (reader.status != OK || rate < -INT32_MAX || rate > INT32_MAX)
            return request_error(request, USAGE, remedy,
                                 "a rate is at most %d of the currency's smallest unit",
                                 INT32_MAX);
        out->rates[kind - 1] = (int32_t)rate;
    }
    if (out->purpose == FOR_NOTHING)
        out->purpose = FOR_DUES;
    return OK;
}

/* What is not named stays as it was declared: who corrects a rate calls off no election. */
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
                             "a day is for dues, election or report");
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
        return request_error(request, REFUSED, "set the clock of this computer",
                             "the clock says that it is before 2024");
    if (terms.date < earliest) {
        (void)snprintf(remedy, sizeof remedy, "take %s or a later date",
                       date_format(earliest, text));
        return request_error(request, REFUSED, remedy,
                             "a day is declared or changed at least %d days before, so that a "
                             "chapter that is away for a week knows of it",
                             DAY_NOTICE_DAYS);
    }
    if (terms.date > today + AHEAD_YEARS_MAX * 366)
        return request_error(request, REFUSED, "look at the year, and at this computer's clock",
                             "%s is more than %d years ahead", date_format(terms.date, text),
                             AHEAD_YEARS_MAX);
    if (calendar->count >= CALENDAR_DAYS_MAX / 2 && calendar_find(calendar, terms.date) == NULL)
        return request_error(request, REFUSED, "the first of each month counts without it",
                             "no more days can be declared: there are %zu", calendar->count);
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
        return request_error(
            request, REFUSED,
            "wait: it opens by itself at 00:00 UTC; or set the clock of this computer",
            "%s has not begun by HQ's clock", date_format(date, text));
    if (node->self->is_hq)
        day_start_confirm(node, date);
    if ((status = may_act(request)) != OK)
        return status;
    if (node->day_start->no_room)
        return answer(request, TOO_LARGE, writer);
    if (turn_now(node) >= request->arrived_ms + OPEN_WAIT_MS)
        return request_error(request, TIMEOUT, "chapterctl status",
                             "the day could not be opened yet");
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
                                 "no chapter \"%s\" is in that day",
                                 request_quote(code, quote));
        out[i] = true;
    }
    return OK;
}

/* R23.15: the operator names all who have no good tally, and none whose tally HQ's rows bear
 * out. */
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
                   "chapterctl days show %s   says why, and how to close it",
                   date_format(day->result.terms.date, text));
    for (size_t i = 0; i < day->result.count && status == OK; i++) {
        const char *code = day->tallies[i].code;
        struct ledger_entry entry;
        enum ledger_slot slot;

        if (ledger_get_counting(request->node, day, i, &entry, &slot) != OK ||
            (strcmp(code, "hq") == 0 && !hq_keys_have(request->node, entry.record.tally.key)))
            return request_error(request, REFUSED, "declare another day",
                                 "HQ has neither a good tally nor a count of its own of %s",
                                 code);
        if (slot == LEDGER_FIRST && without[i] &&
            (entry.comparison.verdict != VERDICT_NOT_HELD ||
             ledger_get(request->node, day->result.terms.date, code, LEDGER_HQ_DRAFT, &entry) !=
                 OK))
            return request_error(request, REFUSED, remedy,
                                 "%s has signed its figures: it can't be left out", code);
        named &= slot == LEDGER_FIRST || without[i];
        if (slot != LEDGER_FIRST && used < sizeof codes)
            used += (size_t)snprintf(codes + used, sizeof codes - used, "%s%s",
                                     used == 0 ? "" : ",", code);
    }
    if (status != OK || named)
        return status;
    if (used < sizeof codes)
        (void)snprintf(
            remedy, sizeof remedy,
            "chapterctl days close %s --without %s   takes HQ's own count, for good; or wait",
            text, codes);
    return request_error(request, REFUSED, remedy, "there is no good tally of %s%s", codes,
                         used < sizeof codes ? "" : "...");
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
        return request_error(request, EXISTS,
                             "a wrong day is mended by another: chapterctl help days declare",
                             "that day is closed, and closed is final");
    if (days_await_surplus(node))
        return request_error(request, REFUSED, "try again in a minute",
                             "HQ has just recovered: a chapter may still bring back a result");
    if (memcmp(hq_keys_at(node, mine->epoch, mine->seq), node->self->identity.sign.public_key,
               KEY_SIZE) != 0)
        return request_error(request, REFUSED, "try again in a second",
                             "the signing key is just being changed");
    if ((status = check_without(request, &held.day, without)) != OK)
        return status;
    return answer(request, result_close(node, &held.day, without), writer);
}
