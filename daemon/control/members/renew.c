/* SPDX-License-Identifier: MPL-2.0 */
/* renew.c - Handle "members.renew".  gate/membership.h computes the new expiry date and the
 * status.  This file looks the members up, and recognizes a repeated renewal in the history. */
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/clock_doubt.h"
#include "daemon/control/history/history_index.h"
#include "daemon/control/imports/bulk.h"
#include "daemon/control/members/consequences.h"
#include "daemon/control/search/lookup.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/own/history.h"
#include "daemon/own/write.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/life.h"

#include <stdio.h>
#include <stdlib.h>
#include <unictype.h>
#include <unistr.h>

#define AMOUNT_SIZE_MAX 64
#define REPEAT_SECONDS DATE_SECONDS /* the same renewal within this time is a retry */

struct renewal {
    uint8_t id[ID_SIZE];
    bool found;
    bool repeated;
    bool left_to_hq; /* "renews_here" leaves the member out */
    bool for_life;
    bool may_end; /* the member may get a first end date */
    enum member_status status;
    int32_t expires; /* before the renewal */
};

struct renewals {
    struct store_txn *txn;
    struct membership_dates dates;
    unsigned years; /* 0: renew until `until` */
    int32_t until;
    size_t count;
    struct renewal list[CONTROL_RENEWALS_MAX]; /* sorted by id, without duplicates */
};

/* --- the request -------------------------------------------------------------------------- */

static enum status read_period(struct request *request, struct renewals *renewals)
{
    const struct argument *until = ARGUMENT(request, date);
    const struct argument *years = ARGUMENT(request, years);
    char text[DATE_TEXT_SIZE];

    if (until->given && years->given)
        return request_error(request, USAGE, "chapterctl help members renew",
                             "give either an end date or a number of years, but not both");
    if (years->given && (years->number == 0 || years->number > MEMBERSHIP_YEARS_MAX))
        return request_error(request, USAGE, "chapterctl help members renew",
                             "the number of years must be between 1 and %d",
                             MEMBERSHIP_YEARS_MAX);
    renewals->dates = membership_dates(request->node);
    renewals->until = (int32_t)until->number;
    renewals->years = until->given ? 0 : years->given ? (unsigned)years->number : 1;
    if (until->given && renewals->until < renewals->dates.today)
        return request_refuse(request, REFUSAL("date-passed", .field = "date"), USAGE,
                              "choose today or a later date",
                              "%s has already passed. Nobody was renewed.",
                              date_format(renewals->until, text));
    if (!until->given && !renewals->dates.certain)
        return request_refuse(
            request, REFUSAL("clock"), REFUSED, "chapterctl members renew ID --until DATE",
            "nobody was renewed, because a renewal by years depends on today's date and %s",
            today_doubt_text(request->node));
    return OK;
}

/* The note has no currency of its own, and programs send texts such as "20 EUR" or "CHF 20.-".
 * So any text will do that has a number in digits. */
static enum status check_amount(struct request *request)
{
    const struct slice amount = ARGUMENT(request, amount)->text;
    static const char remedy[] = "write it like 25 or 25.50 EUR";
    bool valid = amount.size == 0;
    ucs4_t letter;

    if (amount.size > AMOUNT_SIZE_MAX)
        return request_refuse(
            request, REFUSAL("too-long", .field = "amount", .limit = AMOUNT_SIZE_MAX), USAGE,
            remedy, "the amount can have at most %d bytes", AMOUNT_SIZE_MAX);
    for (size_t at = 0; at < amount.size && !valid;) {
        at += (size_t)u8_mbtouc(&letter, amount.data + at, amount.size - at);
        valid = uc_decimal_value(letter) >= 0;
    }
    return valid ? OK
                 : request_refuse(request, REFUSAL("not-an-amount", .field = "amount"), USAGE,
                                  remedy, "the amount must be in digits. Nobody was renewed.");
}

static struct renewal *find(struct renewals *renewals, const uint8_t id[ID_SIZE])
{
    return bsearch(id, renewals->list, renewals->count, sizeof *renewals->list, uuid_compare);
}

static enum status read_ids(struct request *request, struct renewals *renewals)
{
    struct renewal *list = renewals->list;
    struct bulk_ids ids;
    const enum status status = bulk_ids_open(request, &ids);
    size_t count = 0;

    if (status != OK)
        return status;
    while (ids.left != 0)
        bulk_ids_next(&ids, list[count++].id);
    qsort(list, count, sizeof *list, uuid_compare);
    for (size_t i = 0; i < count; i++)
        if (i == 0 || uuid_compare(list[i].id, list[i - 1].id) != 0)
            list[renewals->count++] = list[i];
    return OK;
}

/* --- the members as they are -------------------------------------------------------------- */

/* A linked life member may show HQ's end date. */
static bool is_for_life(const struct record_view *member)
{
    struct slice expires = SLICE_NONE;
    struct slice mark = SLICE_NONE;

    if (!record_view_text(member, LAYER_OWN "expires", &expires))
        (void)record_view_text(member, "expires", &expires);
    (void)record_view_text(member, LIFE_FIELD, &mark);
    return life_is(life_end(expires, mark));
}

static enum status look_up(struct request *request, struct renewal *renewal)
{
    struct found_member member;
    struct slice text;
    const enum status status =
        lookup_by_id(request->node, request->node->feeds->own, renewal->id, &member);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    renewal->found = true;
    renewal->left_to_hq = ARGUMENT(request, renews_here)->flag &&
                          record_view_link_note(&member.view) == LINK_NOTE_RENEWS_AT_HQ;
    renewal->may_end = ARGUMENT(request, undated)->flag ||
                       record_view_text(&member.view, LAYER_HQ "expires", &text);
    if (record_view_text(&member.view, "status", &text))
        renewal->status = member_status_of(text);
    /* An applicant has only ordered a life membership, and may pay for a year instead. */
    renewal->for_life = renewal->status != MEMBER_PENDING && is_for_life(&member.view);
    if (!record_view_text(&member.view, "expires", &text) ||
        !date_parse(text, &renewal->expires))
        renewal->expires = MEMBERSHIP_NO_DATE;
    else /* with "undated", the member has been given a date in the meantime */
        renewal->repeated = ARGUMENT(request, undated)->flag;
    return OK;
}

/* An approval or a merge can give the same date as a renewal. */
static bool is_approval_or_merge(struct store_txn *txn, uint64_t number,
                                 const struct history_entry *edit,
                                 const struct renewal *renewal)
{
    struct store_history_entry next;
    struct history_entry entry;
    struct import_mark mark;
    struct import bulk = { .action = BULK_NONE };

    if (store_next_history(txn, number, &next) == OK && history_read(next.value, &entry) &&
        import_mark_read(&entry, &mark) && mark.bulk &&
        imports_get_bulk(txn, mark.import, &bulk) == OK && bulk.action != BULK_EDIT)
        return bulk.action == BULK_MERGE;
    return renewal->status != MEMBER_PENDING &&
           member_status_of(history_text(edit->before, "status")) == MEMBER_PENDING;
}

/* Mark the member if this edit is the one that the request would make again. */
static enum status note_repeat(void *context, uint64_t number, uint64_t time_s,
                               struct slice value)
{
    struct renewals *renewals = context;
    struct membership_dates then = renewals->dates;
    const int32_t days_ago = then.today - (int32_t)(time_s / DATE_SECONDS);
    int32_t expires = MEMBERSHIP_NO_DATE;
    struct history_entry entry;
    struct renewal *renewal;
    struct slice text;

    if (!history_read(value, &entry) || (renewal = find(renewals, entry.id)) == NULL ||
        renewal->status == MEMBER_LAPSED ||
        is_approval_or_merge(renewals->txn, number, &entry, renewal))
        return OK;
    for (int tier = 0; tier < TIERS_ALL; tier++)
        if (mp_map_get_text(entry.before[tier], "expires", &text) && date_parse(text, &expires))
            break;
    then.today -= days_ago;
    then.ended_before -= days_ago;
    renewal->repeated |=
        membership_extended(expires, renewals->years, &then) == renewal->expires;
    return OK;
}

static enum status look_up_all(struct request *request, struct renewals *renewals)
{
    const uint64_t since_s = today_stamp_s(request->node) - REPEAT_SECONDS;
    const bool may_repeat = renewals->years != 0 && !ARGUMENT(request, confirm)->flag;
    enum status status = request_read(request, &renewals->txn);

    if (status == OK && may_repeat)
        status = server_await_edits(request, since_s);
    if (status != OK)
        return status;
    for (size_t i = 0; i < renewals->count && status == OK; i++)
        status = look_up(request, &renewals->list[i]);
    for (size_t i = 0; may_repeat && i < renewals->count && status == OK; i++)
        status = history_index_edits(request->node, renewals->list[i].id, since_s, note_repeat,
                                     renewals);
    return status == OK ? OK : request_store_error(request, status);
}

/* --- renewing ----------------------------------------------------------------------------- */

/* Return why the member cannot be renewed to `until`, with a text in `out_error`.  The cause is
 * NULL if they can. */
static struct refusal refusal_of(const struct renewal *renewal, int32_t until,
                                 char out_error[CONTROL_TEXT_SIZE])
{
    char date[DATE_TEXT_SIZE];

    if (!renewal->found) {
        (void)snprintf(out_error, CONTROL_TEXT_SIZE, "this chapter has no member with that id");
        return REFUSAL("no-member");
    }
    if (renewal->left_to_hq) {
        (void)snprintf(out_error, CONTROL_TEXT_SIZE, "this member renews at headquarters");
        return REFUSAL("renews-at-hq");
    }
    if (renewal->for_life ||
        (life_is_endless(renewal->status, renewal->expires) && !renewal->may_end)) {
        (void)snprintf(out_error, CONTROL_TEXT_SIZE,
                       "the membership %s, so a renewal would shorten it. To give it an end, "
                       "use chapterctl members edit ID expires=DATE",
                       renewal->for_life ? "is for life" : "never expires");
        return REFUSAL("never-expires");
    }
    if (until < renewal->expires) {
        (void)snprintf(out_error, CONTROL_TEXT_SIZE,
                       "the membership already runs until %s. To shorten it, use chapterctl "
                       "members edit ID expires=DATE",
                       date_format(renewal->expires, date));
        return REFUSAL("runs-longer");
    }
    if (until > DATE_MAX) {
        (void)snprintf(out_error, CONTROL_TEXT_SIZE, "a membership cannot run beyond %s",
                       date_format(DATE_MAX, date));
        return REFUSAL("beyond-calendar");
    }
    return (struct refusal){ .cause = NULL };
}

static bool has_note(const struct request *request)
{
    return ARGUMENT(request, amount)->text.size != 0 || ARGUMENT(request, paid)->given;
}

/* The note describes the latest renewal, so an extension without one deletes the old note.  A
 * retry leaves it alone. */
static enum status write_renewal(struct request *request, struct bulk *bulk,
                                 const struct renewal *renewal, int32_t until,
                                 struct write_result *out_result)
{
    const struct argument *paid = ARGUMENT(request, paid);
    char date[DATE_TEXT_SIZE];
    struct mp_writer fields;
    uint8_t buffer[AMOUNT_SIZE_MAX + 96];

    mp_writer_init(&fields, buffer, sizeof buffer);
    const size_t map = mp_map_begin(&fields);
    mp_write_key_text(&fields, "expires", date_format(until, date));
    if (until != renewal->expires || (has_note(request) && !renewal->repeated)) {
        value_write_key_text(&fields, "renewal_note_amount", ARGUMENT(request, amount)->text);
        value_write_key_text(
            &fields, "renewal_note_date",
            paid->given ? slice_of_text(date_format((int32_t)paid->number, date)) : SLICE_NONE);
    }
    mp_map_end(&fields, map);
    struct write_op op = write_op_put(FROM_RENEWAL, renewal->id, mp_writer_bytes(&fields));

    op.trial = ARGUMENT(request, dry_run)->flag;
    return imports_apply(request->node, bulk_record(bulk), &op, bulk->who, out_result);
}

static void write_renewed(struct request *request, struct mp_writer *writer,
                          const struct renewal *renewal, int32_t until,
                          const struct write_result *result)
{
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "changed", until != renewal->expires || result->status_followed);
    value_write_key_date(writer, "expires", until);
    value_write_key_date_if(writer, "expires_before", renewal->expires != MEMBERSHIP_NO_DATE,
                            renewal->expires);
    value_write_key_uuid(writer, "id", renewal->id);
    bulk_write_name(request->node, writer, renewal->id);
    mp_write_key_bool(writer, "ok", true);
    mp_write_key_bool(writer, "repeated", renewal->repeated);
    mp_write_key_uint(writer, "seq", result->seq);
    value_write_key_text(writer, "status",
                         result->status_after == MEMBER_NONE
                             ? SLICE_NONE
                             : slice_of_text(member_status_name(result->status_after)));
    consequences_write_status(writer, result);
    consequences_write_warnings(writer, result);
    mp_map_end(writer, map);
}

static enum status renew_one(struct request *request, struct bulk *bulk,
                             const struct renewals *renewals, struct renewal *renewal,
                             struct mp_writer *writer)
{
    const int32_t until =
        renewal->repeated ? renewal->expires
        : renewals->years == 0
            ? renewals->until
            : membership_extended(renewal->expires, renewals->years, &renewals->dates);
    char error[CONTROL_TEXT_SIZE];
    const struct refusal refusal = refusal_of(renewal, until, error);
    struct write_result result;
    enum status status;

    if (refusal.cause != NULL) {
        bulk_write_failure(request->node, writer, renewal->id, refusal,
                           renewal->found ? REFUSED : NOT_FOUND, error);
        return OK;
    }
    if ((status = write_renewal(request, bulk, renewal, until, &result)) != OK)
        return status;
    if (result.status != OK) {
        bulk_write_refusal(request->node, writer, renewal->id, &result);
        return OK;
    }
    write_renewed(request, writer, renewal, until, &result);
    /* The request may name the member again. */
    renewal->expires = until;
    renewal->repeated = renewals->years != 0;
    return OK;
}

enum status control_members_renew(struct request *request, struct mp_writer *writer)
{
    struct renewals renewals = { .count = 0 };
    struct bulk_ids ids;
    struct bulk bulk;
    enum status status;

    if ((status = check_amount(request)) != OK ||
        (status = read_ids(request, &renewals)) != OK ||
        (status = bulk_open(request, BULK_RENEW, SLICE_NONE, &bulk)) != OK)
        return status;
    if (!ARGUMENT(request, date)->given && clock_doubt_parks(request))
        return AGAIN;
    if ((status = read_period(request, &renewals)) != OK ||
        (status = look_up_all(request, &renewals)) != OK ||
        (status = bulk_ids_open(request, &ids)) != OK)
        return status;
    request->ops = ids.left;
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "results");
    mp_write_array(writer, ids.left);
    while (ids.left != 0) {
        uint8_t id[ID_SIZE];

        bulk_ids_next(&ids, id);
        if ((status = renew_one(request, &bulk, &renewals, find(&renewals, id), writer)) != OK)
            return status;
    }
    mp_map_end(writer, map);
    return bulk_close(request, &bulk);
}
