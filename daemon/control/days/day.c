/* SPDX-License-Identifier: MPL-2.0 */
/* day.c - Load the count date of a request, and write the keys that several replies share. */
#include "daemon/control/days/day.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/shares.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/bill.h"

#include <stdio.h>

uint64_t day_expired(const struct tally_record *record)
{
    const uint64_t counted = kinds_sum(record->tally.active);

    return record->waiting < counted ? record->waiting : counted;
}

uint64_t day_expired_members(const struct tally_record *record)
{
    return record->claimed.known ? breakdown_sum(&record->claimed, HQ_LINK_NONE, NULL).expired
                                 : day_expired(record);
}

/* A share's expired members may owe only the chapter's own fee, so HQ prefers its list. */
static uint64_t expired_without_home(struct node *node, const struct tally_record *record,
                                     enum ledger_slot slot, const struct homes *homes)
{
    const struct counted_list list = counted_lists_get(node, &record->tally, slot);
    const int64_t moved = homes->expired[feeds_find(node, "hq")];
    uint64_t count = 0;

    for (size_t i = 0; i < list.count; i++)
        count +=
            (list.entries[i].flags & ENTRY_EXPIRED) && (list.entries[i].flags & ENTRY_UNBILLED);
    return list.count != 0 ? count : day_expired_members(record) + (uint64_t)moved;
}

uint64_t day_expired_at_home(struct node *node, const struct day *day,
                             const struct ledger_entry *entry, enum ledger_slot slot,
                             const struct homes *homes)
{
    const struct tally_record *record = &entry->record;
    struct breakdown billed = record->claimed;
    struct slice shares;

    if (!bill_applies_to(record->tally.code))
        return expired_without_home(node, record, slot, homes);
    if (shares_get(node, &day->result.shares, &shares) != OK ||
        !share_apply(shares, record->tally.code, day->result.terms.paid_up, &billed))
        return day_expired_members(record);
    return day_expired_members(record) + breakdown_sum(&billed, HQ_LINK_HOME, NULL).expired;
}

void day_write_members(struct mp_writer *writer, const uint64_t members[KINDS])
{
    mp_write_key_uint(writer, "members", members[0] + members[1] + members[2]);
    mp_write_text(writer, "members_by_kind");
    mp_write_map(writer, KINDS);
    mp_write_key_uint(writer, "affiliates", members[KIND_AFFILIATE - 1]);
    mp_write_key_uint(writer, "individuals", members[KIND_INDIVIDUAL - 1]);
    mp_write_key_uint(writer, "organizations", members[KIND_ORGANIZATION - 1]);
}

bool day_expired_is_unknown(const struct tally_record *record, enum ledger_slot slot)
{
    /* A member moves with only the end date that HQ holds. */
    return ledger_is_hqs(slot) && record->tally.into[0] == '\0' && record->waiting == 0 &&
           kinds_sum(record->tally.active) != 0;
}

void day_write_lapses_unknown(struct mp_writer *writer, const struct day *day,
                              const bool unknown[ORIGINS_MAX])
{
    size_t count = 0;

    for (size_t i = 0; i < day->result.count; i++)
        count += unknown[i];
    mp_write_text(writer, "lapses_unknown");
    mp_write_array(writer, count);
    for (size_t i = 0; i < day->result.count; i++)
        if (unknown[i])
            mp_write_text(writer, day->tallies[i].code);
}

enum status day_await_ledger(struct request *request)
{
    struct node *node = request->node;
    struct store_txn *txn;

    (void)calendar_of(node);
    if (node->pending_work->tallies_due && node->turn->full_since_ms == 0 &&
        turn_now(node) < request->arrived_ms + PERSONS_WAIT_MS) {
        request->due_ms = turn_now(node);
        return AGAIN;
    }
    return request_read(request, &txn);
}

enum status day_of_request(struct request *request, enum day_stage stage,
                           struct ledger_day *out)
{
    const int32_t date = (int32_t)ARGUMENT(request, date)->number;
    struct node *node = request->node;
    char remedy[CONTROL_TEXT_SIZE];
    char text[DATE_TEXT_SIZE];
    enum status status = day_await_ledger(request);

    memset(out, 0, sizeof *out);
    if (status != OK)
        return status;
    if ((status = ledger_get_day(node, date, out)) != OK)
        return request_store_error(request, status);
    (void)date_format(date, text);
    if (!out->opened && calendar_find(node->calendar, date) == NULL) {
        const bool monthly = date == date_of_month(date_month(date));

        if (!monthly && out->day.withdrawn)
            return request_refuse(request, REFUSAL("no-count"), NOT_FOUND,
                                  "chapterctl days list",
                                  "%s is not a count date because HQ has withdrawn it", text);
        if (!monthly)
            return request_refuse(request, REFUSAL("no-count"), NOT_FOUND,
                                  "chapterctl days list",
                                  "%s is not a count date. Members are counted on the first of "
                                  "each month and on dates that HQ declares.",
                                  text);
        if (date < day_start_coming(node))
            return request_refuse(request, REFUSAL("no-count"), NOT_FOUND,
                                  "chapterctl days list",
                                  "there is no count for %s because HQ's daemon was not "
                                  "recording counts at that time",
                                  text);
    }
    if (stage >= DAY_OPENED && !out->opened)
        return request_refuse(
            request, REFUSAL("count-not-begun"), NOT_FOUND, "chapterctl days list",
            "as far as this node knows, HQ has not started the count for %s yet", text);
    if (stage < DAY_CLOSED || out->day.closed)
        return OK;
    (void)snprintf(remedy, sizeof remedy, "%schapterctl days close %s",
                   node->self->is_hq ? "" : "at hq: ", text);
    return request_refuse(request, REFUSAL("count-open"), REFUSED, remedy,
                          "the count for %s is not closed yet, so its figures may still change",
                          text);
}

enum status day_lacks(struct request *request, enum status status, const char *code)
{
    if (status != NOT_FOUND)
        return request_store_error(request, status);
    return request_refuse(
        request, REFUSAL("not-received"), status,
        "chapterctl wait   (then try again, or ask HQ)",
        "this node does not have the figures of %s that HQ used for the count", code);
}

enum status day_read_without(struct request *request, struct ledger_day *held)
{
    const struct argument *without = ARGUMENT(request, without);
    struct day *day = &held->day;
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
        if (ledger_has_group(held, request_quote(code, quote)))
            return request_error(
                request, REFUSED, "leave it out of --without",
                "%s is an interest group on that date, so closing does not wait for it", quote);
        if (i == day->result.count)
            return request_error(request, NOT_FOUND, "chapterctl chapters list",
                                 "\"%s\" is not one of the chapters counted on that date",
                                 request_quote(code, quote));
        day->tallies[i].without = true;
    }
    return OK;
}

int32_t day_today(struct node *node)
{
    const int32_t newest = calendar_of(node)->newest;
    const int32_t today = today_stamp_date(node);

    return today > newest ? today : newest;
}
