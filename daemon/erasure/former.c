/* SPDX-License-Identifier: MPL-2.0 */
/* former.c - Read the dates of the former members from this node's rows and its history. */
#include "daemon/erasure/former.h"
#include "daemon/own/history.h"
#include "daemon/records/member_scan.h"
#include "daemon/records/today.h"
#include "daemon/transfers/transfer_view.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/array.h"
#include "proto/base/date.h"

#include <stdlib.h>
#include <string.h>

#define FIRST_CAPACITY 256

static int32_t later_of(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

static bool is_former(struct slice federation_value)
{
    struct member_facts facts;

    member_facts_of(federation_value, &facts);
    return facts.kind != KIND_NONE &&
           (facts.status == MEMBER_LAPSED || facts.status == MEMBER_LEFT);
}

/* --- the rows ----------------------------------------------------------------------------- */

/* The chapter may keep the dates in any tier. */
static enum status read_dates(struct node *node, const struct change *row,
                              struct former *former)
{
    struct slice values[TIERS_ALL];
    const enum status status = store_get_values(&node->turn->txn, row, values);
    int32_t date;

    if (status != OK)
        return status;
    former->has_expiry = date_parse(history_text(values, "expires"), &date);
    former->stated = former->has_expiry ? date : INT32_MIN;
    if (date_parse(history_text(values, "joined"), &date))
        former->stated = later_of(former->stated, date);
    return OK;
}

/* `updated` comes from the wall clock, which may have been wrong.  Rows are in the order of
 * their changes, so a member with an impossible date gets the next credible one. */
static void note_change(struct former_survey *survey, struct slice value)
{
    uint64_t updated_s = 0;
    int32_t date;

    if (!mp_map_get_uint(value, "updated", &updated_s) || updated_s < TODAY_FIRST_S ||
        updated_s / DATE_SECONDS > (uint64_t)survey->today ||
        (date = (int32_t)(updated_s / DATE_SECONDS)) < survey->newest - 1)
        return;
    survey->newest = later_of(survey->newest, date);
    while (survey->dated < survey->count)
        survey->list[survey->dated++].changed = survey->newest;
}

static enum status add(struct node *node, struct former_survey *survey,
                       const struct change *row)
{
    struct former *former;
    struct former *list = array_grow(survey->list, sizeof *list, survey->count,
                                     &survey->capacity, FIRST_CAPACITY);

    if (list == NULL)
        return NO_MEMORY;
    survey->list = list;
    former = &survey->list[survey->count++];
    *former = (struct former){ .seq = row->seq, .changed = survey->today };
    memcpy(former->id, row->id, ID_SIZE);
    return read_dates(node, row, former);
}

static enum status read_rows(struct node *node, struct former_survey *survey)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_own(node, TIERS_BOTH);

    member_scan_limit(&scan, &survey->reached, survey->last, ROWS_PER_SLICE);
    while (member_scan_next(&scan)) {
        if (!(scan.row.tiers & TIERS_FEDERATION))
            continue;
        if (is_former(scan.row.value[TIER_FEDERATION]))
            scan.status = add(node, survey, &scan.row);
        note_change(survey, scan.row.value[TIER_FEDERATION]);
    }
    return member_scan_result(&scan);
}

/* --- the history and the transfers -------------------------------------------------------- */

static int compare_ids(const void *a, const void *b)
{
    return memcmp(((const struct former *)a)->id, ((const struct former *)b)->id, ID_SIZE);
}

static int compare_seqs(const void *a, const void *b)
{
    const struct former *left = a;
    const struct former *right = b;

    return (left->seq > right->seq) - (left->seq < right->seq);
}

static struct former *find(const struct former_survey *survey, const uint8_t id[ID_SIZE])
{
    struct former key;

    memcpy(key.id, id, ID_SIZE);
    return bsearch(&key, survey->list, survey->count, sizeof key, compare_ids);
}

/* A member was entered as a former member if their first entry adds them, and no later entry
 * shows another status. */
static void note_entry(struct former_survey *survey, const struct store_history_entry *stored)
{
    struct history_entry entry;
    struct former *former;

    if (!history_read_head(stored->value, &entry) || (former = find(survey, entry.id)) == NULL)
        return;
    if (!former->in_history && slice_is_text(entry.op, "add") &&
        stored->time_s / DATE_SECONDS <= DATE_MAX)
        former->entered = (int32_t)(stored->time_s / DATE_SECONDS);
    else if (!history_read(stored->value, &entry) ||
             (history_holds_member(&entry) && !is_former(entry.before[TIER_FEDERATION])))
        former->entered = 0;
    former->in_history = true;
}

static enum status read_history(struct node *node, struct former_survey *survey)
{
    for (size_t i = 0; i < ROWS_PER_SLICE; i++) {
        struct store_history_entry stored;
        const enum status status =
            store_next_history(&node->turn->txn, survey->reached, &stored);

        if (status != OK)
            return status == NOT_FOUND ? OK : status;
        survey->reached = stored.number;
        note_entry(survey, &stored);
    }
    return AGAIN;
}

static void read_transfers(struct node *node, struct former_survey *survey)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_TRANSFER);
    struct transfer_view view;

    while (transfer_view_next(&records, &view)) {
        struct former *former = find(survey, view.old.member);

        if (former != NULL)
            former->in_transfer = true;
    }
}

/* --- the survey --------------------------------------------------------------------------- */

void former_survey_begin(struct node *node, struct former_survey *survey, int32_t today)
{
    former_survey_done(survey);
    survey->today = today;
    survey->last = feeds_own_mark(node)->seq;
}

enum status former_survey_step(struct node *node, struct former_survey *survey)
{
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    if (!survey->in_history) {
        if ((status = read_rows(node, survey)) != OK || survey->count == 0)
            return status;
        qsort(survey->list, survey->count, sizeof *survey->list, compare_ids);
        survey->in_history = true;
        survey->reached = 0;
        return AGAIN;
    }
    if ((status = read_history(node, survey)) != OK)
        return status;
    read_transfers(node, survey);
    qsort(survey->list, survey->count, sizeof *survey->list, compare_seqs);
    return OK;
}

void former_survey_done(struct former_survey *survey)
{
    free(survey->list);
    *survey = (struct former_survey){ .list = NULL };
}

enum status former_refresh(struct node *node, struct former *former)
{
    struct transfer_view view;
    struct change row;
    const enum status status =
        typed_records_read(node, node->feeds->own, RECORD_MEMBER, former->id, &row);

    if (status != OK || row.seq != former->seq)
        return status == OK ? NOT_FOUND : status;
    former->in_transfer = transfer_view_of_member(node, former->id, &view);
    return read_dates(node, &row, former);
}

/* --- the verdict -------------------------------------------------------------------------- */

/* Return the first day after that many whole years since `ended`. */
static int32_t years_after(int32_t ended, unsigned years)
{
    const int32_t first = ended + 1;
    const int32_t month = date_month(first);
    const int32_t date =
        date_of_month(month + 12 * (int32_t)years) + first - date_of_month(month);

    return date < DATE_MAX ? date : DATE_MAX;
}

struct former_verdict former_judge(const struct node *node, const struct former *former,
                                   unsigned years, uint64_t confirmed_seq, int32_t today)
{
    const int32_t ended = later_of(former->stated, former->changed);
    struct former_verdict verdict = { FORMER_LATER, ended, years_after(ended, years) };
    bool confirmed = true;

    if (verdict.due > today && former->entered != 0 && former->has_expiry) {
        const int32_t due = years_after(former->stated, years);

        /* Promise no date on which the history will no longer show how the member came. */
        if (due <= today || (former->seq <= confirmed_seq &&
                             due < former->entered + (int32_t)history_days(node))) {
            verdict = (struct former_verdict){ FORMER_LATER, former->stated, due };
            confirmed = former->seq <= confirmed_seq;
        }
    }
    if (verdict.due <= today)
        verdict.state = former->in_transfer ? FORMER_IN_TRANSFER
                        : confirmed         ? FORMER_DUE
                                            : FORMER_UNCONFIRMED;
    return verdict;
}
