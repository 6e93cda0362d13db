/* SPDX-License-Identifier: MPL-2.0 */
/* former.c - Read the dates of the former members from this node's rows. */
#include "daemon/erasure/former.h"
#include "daemon/own/batch.h"
#include "daemon/own/history.h"
#include "daemon/records/member_scan.h"
#include "daemon/records/restored.h"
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

/* --- the rows ----------------------------------------------------------------------------- */

/* A restore loses the notes of ended.h, and its rows need not be in the order of their dates.
 * A date between the copy and the recovery is credible all the same. */
static void date_recovered(struct node *node, struct slice value, struct former *former)
{
    const struct restored report = restored_get(node);
    uint64_t updated_s = 0;

    if (report.copy_s != 0 && mp_map_get_uint(value, "updated", &updated_s) &&
        updated_s >= report.copy_s && updated_s <= report.went_back_s &&
        updated_s / DATE_SECONDS < (uint64_t)former->changed)
        former->changed = (int32_t)(updated_s / DATE_SECONDS);
}

/* The chapter may keep the dates in any tier. */
static enum status read_dates(struct node *node, const struct change *row,
                              struct former *former)
{
    struct slice values[TIERS_ALL];
    const enum status status = store_get_values(&node->turn->txn, row, values);

    if (status != OK)
        return status;
    const int32_t joined = history_date(values, "joined", INT32_MIN);

    date_recovered(node, row->value[TIER_FEDERATION], former);
    former->stated = later_of(history_date(values, "expires", INT32_MIN), joined);
    former->ended = ended_of(node, row->id, values, row->seq, former->changed);
    former->ended.day = later_of(former->ended.day, joined);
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

static enum status add(struct former_survey *survey, const struct change *row)
{
    struct former *former;
    struct former *list = array_grow(survey->list, sizeof *list, survey->count,
                                     &survey->capacity, FIRST_CAPACITY);

    if (list == NULL)
        return NO_MEMORY;
    survey->list = list;
    former = &survey->list[survey->count++];
    *former = (struct former){ .seq = row->seq,
                               .changed = survey->today,
                               .ended.day = survey->today };
    memcpy(former->id, row->id, ID_SIZE);
    return OK;
}

static enum status read_rows(struct node *node, struct former_survey *survey)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_own(node, TIERS_BOTH);

    member_scan_limit(&scan, &survey->reached, survey->last, ROWS_PER_SLICE);
    while (member_scan_next(&scan)) {
        if (!(scan.row.tiers & TIERS_FEDERATION))
            continue;
        if (ended_is_former(scan.row.value[TIER_FEDERATION]))
            scan.status = add(survey, &scan.row);
        note_change(survey, scan.row.value[TIER_FEDERATION]);
    }
    return member_scan_result(&scan);
}

/* A member who has changed meanwhile is left for the next survey. */
static enum status read_member(struct node *node, struct former *former)
{
    struct change row;
    const enum status status =
        typed_records_read(node, node->feeds->own, RECORD_MEMBER, former->id, &row);

    if (status != OK || row.seq != former->seq)
        return status == OK ? NOT_FOUND : status;
    return read_dates(node, &row, former);
}

static int compare_seqs(const void *a, const void *b)
{
    const struct former *left = a;
    const struct former *right = b;

    return (left->seq > right->seq) - (left->seq < right->seq);
}

static void read_transfers(struct node *node, struct former_survey *survey)
{
    struct typed_records records = typed_records_of(node, node->feeds->own, RECORD_TRANSFER);
    struct transfer_view view;

    while (transfer_view_next(&records, &view)) {
        struct change row;

        if (!typed_records_get(node, node->feeds->own, RECORD_MEMBER, view.old.member, &row))
            continue;
        const struct former key = { .seq = row.seq };
        struct former *former =
            bsearch(&key, survey->list, survey->count, sizeof key, compare_seqs);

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

/* A change moves a member to the end of the feed, so the scan follows that end.  It does not
 * follow a long series of changes, or it might never finish. */
static enum status follow_changes(struct node *node, struct former_survey *survey)
{
    const enum status status = turn_check(node, batch_seal(node));
    const uint64_t newest = feeds_own_mark(node)->seq;

    if (newest > survey->last && newest - survey->last <= ROWS_PER_SLICE / 2)
        survey->last = newest;
    return status;
}

/* Check whether the scan has come to a later version of the member. */
static bool is_superseded(struct node *node, const struct former_survey *survey,
                          const struct former *former)
{
    struct change row;

    return typed_records_get(node, node->feeds->own, RECORD_MEMBER, former->id, &row) &&
           row.seq <= survey->last;
}

enum status former_survey_step(struct node *node, struct former_survey *survey)
{
    enum status status;

    if (survey->read == 0 && (status = follow_changes(node, survey)) != OK)
        return status;
    if (turn_read(node) == NULL)
        return node->turn->error;
    if (survey->read == 0 && ((status = read_rows(node, survey)) != OK || survey->count == 0))
        return status;
    for (size_t left = ROWS_PER_SLICE; survey->read < survey->count; left--) {
        if (left == 0)
            return AGAIN;
        struct former former = survey->list[survey->read++];

        if ((status = read_member(node, &former)) != OK && status != NOT_FOUND)
            return status;
        if (status == OK || !is_superseded(node, survey, &former))
            survey->list[survey->kept++] = former;
    }
    survey->count = survey->read = survey->kept;
    read_transfers(node, survey);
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

    former->in_transfer = transfer_view_of_member(node, former->id, &view);
    return read_member(node, former);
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

struct former_verdict former_judge(const struct former *former, const struct former_rule *rule,
                                   int32_t today)
{
    const unsigned years = (unsigned)rule->years;
    const struct ended ended = former->ended;
    struct former_verdict verdict = { FORMER_LATER, ended.day, years_after(ended.day, years) };
    /* The years count from this date as long as the operator has not confirmed the end. */
    const int32_t certain = rule->agreed == 0 ? later_of(former->stated, former->changed)
                            : ended_is_backdated(ended) && ended.seq > rule->confirmed_seq
                                ? ended.entered
                                : ended.day;
    const bool confirmed = years_after(certain, years) <= today;

    if (verdict.due <= today)
        verdict.state = former->in_transfer ? FORMER_IN_TRANSFER
                        : confirmed         ? FORMER_DUE
                                            : FORMER_UNCONFIRMED;
    return verdict;
}
