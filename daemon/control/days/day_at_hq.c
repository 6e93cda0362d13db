/* SPDX-License-Identifier: MPL-2.0 */
/* day_at_hq.c - Handle "days.open" and "days.close", which only HQ may run. */
#include "daemon/control/commands.h"
#include "daemon/control/days/damaged_rolls.h"
#include "daemon/control/days/day.h"
#include "daemon/control/days/day_classes.h"
#include "daemon/control/diagnosis/audit_report.h"
#include "daemon/control/diagnosis/clock_doubt.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/days/days.h"
#include "daemon/days/home_notes.h"
#include "daemon/days/ledger.h"
#include "daemon/days/result.h"
#include "daemon/days/shares.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/text_add.h"
#include "proto/members/bill.h"
#include "proto/members/day.h"

#include <stdio.h>
#include <string.h>

#define OPEN_WAIT_MS 120000
#define AUDIT_WAIT_MS 3000 /* well below a client's timeout; the last findings serve after it */

enum status day_may_act(struct request *request)
{
    if (!request->node->self->is_hq)
        return request_refuse(request, REFUSAL("hq-only"), REFUSED,
                              "ask HQ. To see the existing count dates: chapterctl days list",
                              "only HQ can declare, withdraw, open and close count dates");
    return server_may_write(request);
}

enum status day_answer(struct request *request, enum status status, struct mp_writer *writer)
{
    if (status == TOO_LARGE)
        return request_refuse(request, REFUSAL("chapter-full"), status,
                              "chapterctl chapters edit hq --records-max N --bytes-max SIZE",
                              "HQ's own data has reached its size limit");
    return status == OK ? day_show(request, writer) : status;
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
    if (node->self->is_hq && date > today_by_clock())
        return request_refuse(request, REFUSAL("count-not-begun"), REFUSED,
                              "wait for the count to start automatically at 00:00 UTC, or "
                              "correct this machine's clock",
                              "%s has not begun yet according to HQ's clock",
                              date_format(date, text));
    if (node->self->is_hq && today_peers_deny(node, date))
        return request_refuse(
            request, REFUSAL("clock"), REFUSED, CLOCK_DOUBT_REMEDY,
            "%s was not opened, because it has not begun by the chapters' clocks",
            date_format(date, text));
    if (node->self->is_hq)
        day_start_confirm(node, date);
    if ((status = day_may_act(request)) != OK)
        return status;
    if (node->day_start->no_room)
        return day_answer(request, TOO_LARGE, writer);
    if (turn_now(node) >= request->arrived_ms + OPEN_WAIT_MS)
        return request_error(request, TIMEOUT, "chapterctl status",
                             "the count could not be started yet");
    request->due_ms = turn_now(node) + 1000;
    return AGAIN;
}

/* --- closing ------------------------------------------------------------------------------ */

/* Say what the operator can do instead of closing without the chapters that have no tally. */
static const char *alternative(const struct node *node, const bool missing[ORIGINS_MAX],
                               const struct day *day)
{
    const char *text = "you can also wait";

    for (size_t i = 0; i < day->result.count; i++) {
        const struct roster_node *place = roster_find(node, day->tallies[i].code);

        if (!missing[i] || place == NULL)
            continue;
        if (place->entry.state == CHAPTER_REVOKED)
            return "a revoked chapter can no longer sign";
        if (place->entry.state == CHAPTER_SUSPENDED)
            text = "a suspended chapter can sign only after chapters resume";
    }
    return text;
}

static bool is_receiver(const struct day *day, const char *code)
{
    for (size_t i = 0; i < day->result.count; i++)
        if (strcmp(day->tallies[i].into, code) == 0)
            return true;
    return false;
}

/* R23.15: the operator must name every chapter that has no valid tally, and must not name one
 * whose tally matches HQ's rows in all that the terms depend on. */
static enum status check_without(struct request *request, const struct day *day)
{
    char remedy[CONTROL_TEXT_SIZE];
    char codes[CONTROL_TEXT_SIZE / 2] = "";
    char text[DATE_TEXT_SIZE];
    bool missing[ORIGINS_MAX] = { false };
    bool named = true;
    bool fits = true;

    (void)snprintf(remedy, sizeof remedy,
                   "chapterctl days show %s   (shows why, and how to close the count)",
                   date_format(day->result.terms.date, text));
    for (size_t i = 0; i < day->result.count; i++) {
        const char *code = day->tallies[i].code;
        struct ledger_entry entry;
        struct breakdown hqs;
        enum ledger_slot slot;

        const bool has_signed =
            ledger_get_signed(request->node, day->result.terms.date, code, &entry) == OK;

        missing[i] = !has_signed && !day_is_merger(day, i);
        if (has_signed && day->tallies[i].without && is_receiver(day, code))
            return request_refuse(
                request, REFUSAL("has-signed", .chapter = code), REFUSED, remedy,
                "%s cannot be left out, because its signed figures show which "
                "members of a merger it had accepted",
                code);
        if (has_signed && day->tallies[i].without &&
            !day_classes_differ(request->node, &day->result.terms, &entry.record, &hqs) &&
            (entry.comparison.verdict != VERDICT_NOT_HELD ||
             ledger_get(request->node, day->result.terms.date, code, LEDGER_HQ_DRAFT, &entry) !=
                 OK))
            return request_refuse(request, REFUSAL("has-signed", .chapter = code), REFUSED,
                                  remedy, "%s has signed its figures and cannot be left out",
                                  code);
        if (ledger_get_counting(request->node, day, i, &entry, &slot) != OK ||
            (strcmp(code, "hq") == 0 && !hq_keys_have(request->node, entry.record.tally.key)))
            return request_refuse(
                request, REFUSAL("no-figures", .chapter = code), REFUSED,
                "declare another count date",
                "HQ has no valid signed figures from %s and no count of its own to use instead",
                code);
        named &= !missing[i] || day->tallies[i].without;
        if (missing[i])
            fits &= text_add_item(codes, sizeof codes, ",", code);
    }
    if (named || ARGUMENT(request, dry_run)->flag)
        return OK;
    if (fits)
        (void)snprintf(remedy, sizeof remedy,
                       "chapterctl days close %s --without %s   (permanently uses HQ's own "
                       "count instead; %s)",
                       text, codes, alternative(request->node, missing, day));
    return request_refuse(request, REFUSAL("figures-missing"), REFUSED, remedy,
                          "valid signed figures are missing from %s%s", codes,
                          fits ? "" : "...");
}

static enum status check_dues(struct request *request, const struct day *day)
{
    int64_t volume = 0;
    struct slice shares;
    enum status status = shares_get(request->node, &day->result.shares, &shares);

    if (status != OK)
        return day_lacks(request, status, "hq");
    for (size_t i = 0; i < day->result.count && volume <= DAY_DUES_MAX; i++) {
        struct ledger_entry entry;
        struct breakdown breakdown;
        enum ledger_slot slot;
        struct bill bill;

        if ((status = ledger_get_counting(request->node, day, i, &entry, &slot)) != OK)
            return request_store_error(request, status);
        (void)tally_breakdown(&entry.record, &breakdown);
        volume +=
            share_apply(shares, day->tallies[i].code, day->result.terms.paid_up, &breakdown) &&
                    bill_compute(&day->result.terms, &breakdown, &bill)
                ? bill.volume
                : DAY_DUES_MAX + 1;
    }
    if (volume <= DAY_DUES_MAX)
        return OK;
    return request_refuse(request, REFUSAL("amount-too-large"), REFUSED,
                          "chapterctl help days declare   (shows how to correct the rates)",
                          "the dues at these rates are too large to compute exactly. The count "
                          "date is still open.");
}

static bool bills_members(const struct day_terms *terms)
{
    bool bills = false;

    for (int kind = 0; kind < KINDS; kind++)
        bills |= terms->rates[kind] != 0;
    for (size_t i = 0; i < terms->class_rate_count; i++)
        bills |= terms->class_rates[i].rate != 0;
    return bills;
}

/* A chapter that is left out loses its say in the homes, so they are chosen for this
 * request. */
static enum status choose_homes(struct request *request, struct day *day)
{
    const enum status status = home_notes_choose(request->node, day);

    if (status == MISMATCH && bills_members(&day->result.terms))
        return request_refuse(
            request, REFUSAL("homes-lost"), REFUSED,
            "enter any lost values that chapterctl status names, and try again. Otherwise "
            "declare a new count date for the dues. You can close this one with rates of 0",
            "HQ was restored from a backup made before this date, and members have changed "
            "since. It cannot tell which chapter pays for whom. The count date is still open.");
    return status == OK || status == MISMATCH ? OK : request_store_error(request, status);
}

static enum status close_day(struct request *request, struct day *day, struct mp_writer *writer)
{
    enum status status;

    if ((status = choose_homes(request, day)) != OK ||
        (status = check_dues(request, day)) != OK)
        return status;
    return day_answer(request,
                      ARGUMENT(request, dry_run)->flag ? OK : result_close(request->node, day),
                      writer);
}

enum status control_days_close(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const struct feed_mark *mine = feeds_own_mark(node);
    struct ledger_day held;
    enum status status;

    if ((status = day_may_act(request)) != OK ||
        (status = day_of_request(request, DAY_OPENED, &held)) != OK)
        return status;
    if (held.day.closed)
        return request_refuse(
            request, REFUSAL("count-closed"), EXISTS,
            "to correct the figures, declare a new count date: chapterctl help days declare",
            "that count is already closed and cannot be changed");
    if (restored_awaits_surplus(node))
        return request_refuse(request, REFUSAL("busy"), REFUSED, "try again in a minute",
                              "HQ has just recovered or replaced its keys, and a chapter may "
                              "still send back an earlier result of this count");
    if (memcmp(hq_keys_at(node, mine->epoch, mine->seq), node->self->identity.sign.public_key,
               KEY_SIZE) != 0)
        return request_refuse(request, REFUSAL("busy"), REFUSED, "try again in a second",
                              "HQ's signing key is being replaced");
    if ((status = day_read_without(request, &held)) != OK ||
        (status = check_without(request, &held.day)) != OK ||
        (status = damaged_rolls_check_lists(request, &held.day)) != OK)
        return status;
    request->due_ms = request->arrived_ms + AUDIT_WAIT_MS;
    if (!audit_report_is_fresh(request) && turn_now(node) < request->due_ms)
        return AGAIN;
    const int32_t date = held.day.result.terms.date;

    status = close_day(request, &held.day, writer);
    /* A date that stays open goes by all its tallies again. */
    if (!node->turn->failed && ARGUMENT(request, without)->given &&
        ledger_get_day(node, date, &held) == OK && !held.day.closed) {
        const enum status chosen = home_notes_choose(node, &held.day);

        (void)turn_check(node, chosen == MISMATCH ? OK : chosen);
    }
    return status;
}
