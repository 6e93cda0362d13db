/* SPDX-License-Identifier: MPL-2.0 */
/* lapse.c - Mark this chapter's active members as lapsed once their `expires` date has passed.
 *
 * A job reads the members once, and lapses those that the rule (lapse_rule.h) or the operator
 * allows.  It also takes back the lapses that a wrong clock has made (early_lapses.h), and
 * follows the join dates (own/join_dates.h).  Between jobs, the figures for `status` come from
 * a survey (own/lapse_survey.h). */
#include "daemon/members/lapse.h"
#include "daemon/gate/link_facts.h"
#include "daemon/gate/linked.h"
#include "daemon/gate/membership.h"
#include "daemon/members/early_lapses.h"
#include "daemon/members/imports.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/join_dates.h"
#include "daemon/own/lapse_survey.h"
#include "daemon/own/provisional.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/member_scan.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/day.h"
#include "proto/members/guard.h"
#include "proto/members/joining.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define DAILY_WRITER "daily job"
#define LAPSES_PER_SLICE 1024
#define SURVEY_AFTER_START_MS 5000 /* let the node catch up first */
#define SURVEY_PAUSE_MS 1000
#define SURVEY_MEMBERS_PER_MS 10 /* the pause after a scan grows with the work */

enum lapse_cause { CAUSE_DAILY, CAUSE_EDIT, CAUSE_COUNT, CAUSE_DRY_RUN };

struct lapse_job {
    struct job job;
    enum lapse_cause cause;
    bool confirmed;
    char confirmed_by[IMPORT_WHO_SIZE];
    uint8_t (*listed)[ID_SIZE];
    bool provisional;
    bool follows_hq; /* also end the linked members whose record at HQ has ended (R23.8) */
    const char *who;
    bool started;
    struct lapse_rule rule;
    struct early_lapses early;
    uint64_t reached;      /* progress through this node's feed, up to `last` */
    uint64_t last;         /* end of the feed at the start; lapses are written after it */
    uint64_t kept_reached; /* progress before the slice, in case its turn is dropped */
    struct lapse_result kept_result;
    struct lapse_result result;
    lapse_done *done;
    void *context;
};

enum action {
    ACTION_LAPSE,
    ACTION_FOLLOW_HQ, /* only HQ's record ends this membership */
    ACTION_TAKE_BACK,
    ACTION_BEGIN, /* the join date has come */
    ACTION_WAIT,  /* the join date has not come */
};

struct due_members {
    size_t count;
    uint8_t ids[LAPSES_PER_SLICE][ID_SIZE];
    enum action actions[LAPSES_PER_SLICE];
};

/* --- reading the members ------------------------------------------------------------------ */

static void add_due(struct due_members *due, const struct change *row, enum action action)
{
    due->actions[due->count] = action;
    memcpy(due->ids[due->count++], row->id, ID_SIZE);
}

static void judge_active(struct node *node, struct lapse_job *job, const struct change *row,
                         int32_t expires, struct due_members *due)
{
    const enum lapse_verdict verdict = lapse_rule_judge(job->rule, expires);

    job->result.in_grace += verdict == LAPSE_IN_GRACE;
    job->result.due += verdict == LAPSE_DUE || verdict == LAPSE_WAITS;
    if (verdict == LAPSE_DUE || (verdict == LAPSE_WAITS && job->confirmed)) {
        add_due(due, row, ACTION_LAPSE);
    } else if (job->follows_hq && link_facts_ended_by(node, row, job->rule.date)) {
        job->result.lapsed += verdict != LAPSE_VALID;
        add_due(due, row, ACTION_FOLLOW_HQ);
    }
}

static enum status judge_inactive(struct node *node, struct lapse_job *job,
                                  const struct change *row, struct due_members *due)
{
    int32_t expires;
    const enum status status = early_lapses_find(node, &job->early, row, &expires);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    job->result.in_grace += lapse_rule_judge(job->rule, expires) == LAPSE_IN_GRACE;
    add_due(due, row, ACTION_TAKE_BACK);
    return OK;
}

/* A node that was off may find that the whole membership has passed. */
static enum status judge_beginning(struct store_txn *txn, struct lapse_job *job,
                                   const struct change *row, struct due_members *due)
{
    struct slice values[TIERS_ALL];
    const enum status status = store_get_values(txn, row, values);

    if (status != OK)
        return status;
    const enum lapse_verdict verdict =
        lapse_rule_judge(job->rule, history_date(values, "expires", LAPSE_NEVER));

    job->result.in_grace += verdict == LAPSE_IN_GRACE;
    job->result.due += verdict == LAPSE_DUE || verdict == LAPSE_WAITS;
    add_due(due, row, verdict == LAPSE_DUE ? ACTION_LAPSE : ACTION_BEGIN);
    return OK;
}

static enum status judge_row(struct node *node, struct lapse_job *job, struct store_txn *txn,
                             const struct change *row, struct due_members *due)
{
    enum join_step step = JOIN_NOTHING;
    enum status status;
    int32_t expires;

    if (job->cause != CAUSE_DRY_RUN &&
        (status = join_dates_judge(txn, row, job->rule.date, job->cause == CAUSE_COUNT,
                                   &step)) != OK)
        return status;
    if (step == JOIN_BEGINS)
        return judge_beginning(txn, job, row, due);
    if (step == JOIN_WAITS) {
        add_due(due, row, ACTION_WAIT);
        return OK;
    }
    if (!lapse_survey_expiry(txn, row, &expires))
        return judge_inactive(node, job, row, due);
    judge_active(node, job, row, expires, due);
    return OK;
}

/* Scan up to ROWS_PER_SLICE of this node's rows, and add the members who must change to `due`.
 * Sets `*out_more` if rows remain. */
static enum status scan_slice(struct node *node, struct lapse_job *job, struct due_members *due,
                              bool *out_more)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_own(node, TIERS_BOTH);

    *out_more = false;
    if (turn_read(node) == NULL)
        return node->turn->error;
    member_scan_limit(&scan, &job->reached, job->last, ROWS_PER_SLICE);
    while (due->count < LAPSES_PER_SLICE && member_scan_next(&scan))
        scan.status = judge_row(node, job, scan.txn, &scan.row, due);
    *out_more = member_scan_result(&scan) == AGAIN;
    return *out_more ? OK : member_scan_result(&scan);
}

/* --- lapsing ------------------------------------------------------------------------------ */

static bool has_started_job(const struct node *node)
{
    for (const struct job *job = node->jobs->first; job != NULL; job = job->next)
        if (job->kind == &job_lapse && ((const struct lapse_job *)job)->started)
            return true;
    return false;
}

bool lapse_is_running(const struct node *node)
{
    return node->turn->full_since_ms == 0 && has_started_job(node);
}

/* Jobs run one after the other, because each changes the members that the other would count.
 * For the same reason, only a count date's own job starts while the members are counted. */
static bool may_start(const struct node *node, const struct lapse_job *job)
{
    return (!node->day_start->counting || job->cause == CAUSE_COUNT) && !has_started_job(node);
}

static void start(struct node *node, struct lapse_job *job)
{
    if (!may_start(node, job)) {
        job->job.resume_ms = turn_now(node) + DAY_START_RETRY_MS;
        return;
    }
    /* The scan must include the changes of this turn. */
    if (turn_check(node, batch_seal(node)) != OK)
        return;
    job->started = true;
    job->last = feeds_own_mark(node)->seq;
    const int32_t today = job->cause == CAUSE_DRY_RUN ? 0 : today_trusted(node);

    early_lapses_done(&job->early);
    job->early = (struct early_lapses){ .today = { today == 0 ? 0 : MAX(today, job->rule.date),
                                                   job->rule.year } };
}

/* Change nothing but the status.  For NULL, the gate derives it from HQ's record.  A refusal is
 * only logged, and left in `out_result`. */
static enum status set_status(struct node *node, struct import *bulk, struct write_op op,
                              const uint8_t id[ID_SIZE], const char *member_status,
                              const char *who, struct write_result *out_result)
{
    const bool waits = member_status != NULL && strcmp(member_status, "pending") == 0;
    uint8_t fields[64];
    struct mp_writer writer;
    enum status status;

    mp_writer_init(&writer, fields, sizeof fields);
    mp_write_map(&writer, (size_t)(member_status != NULL) + waits);
    if (waits)
        mp_write_key_text(&writer, JOINING_FIELD, "yes");
    if (member_status != NULL)
        mp_write_key_text(&writer, "status", member_status);
    ASSERT(writer.status == OK);
    op.source = member_status != NULL ? FROM_UPKEEP : FROM_LINK;
    op.has_id = true;
    op.fields = mp_writer_bytes(&writer);
    memcpy(op.id, id, ID_SIZE);
    if ((status = imports_apply(node, bulk, &op, who, out_result)) == OK &&
        out_result->status != OK)
        log_event(LOG_WARNING, "event=lapse_refused status=%s",
                  status_name(out_result->status));
    else if (status == OK && bulk == NULL &&
             (member_status == NULL || restored_awaits_surplus(node)))
        status = turn_check(node, linked_yield_to_surplus(node, id, out_result->seq));
    return status;
}

static enum status lapse_one(struct node *node, struct lapse_job *job, struct import *bulk,
                             const uint8_t id[ID_SIZE])
{
    struct provisional lapse = { .date = job->rule.date };
    struct write_result result;
    const enum status status =
        set_status(node, bulk, (struct write_op){ 0 }, id, "lapsed", job->who, &result);

    if (status != OK || result.status != OK)
        return status;
    job->result.lapsed++;
    if (!job->provisional)
        return OK;
    memcpy(lapse.id, id, ID_SIZE);
    lapse.seq = result.seq;
    (void)mp_map_get_uint(node->batch->scratch.old[TIER_FEDERATION], "updated",
                          &lapse.updated_s);
    return turn_check(node, provisional_put(&node->turn->txn, &lapse));
}

static enum status take_back_one(struct node *node, struct lapse_job *job,
                                 const uint8_t id[ID_SIZE])
{
    struct write_result result;
    const enum status status =
        set_status(node, NULL, (struct write_op){ 0 }, id, "active", job->who, &result);

    job->result.taken_back += status == OK && result.status == OK;
    return status;
}

static enum status repeat_daily_job(struct node *node)
{
    node->lapse->applied = 0;
    return store_delete_meta(&node->turn->txn, META_LAPSE_DAY);
}

/* A count may be for a past date, so the daily job must then look at the member again. */
static enum status follow_join_date(struct node *node, struct lapse_job *job,
                                    const uint8_t id[ID_SIZE], bool waits)
{
    const enum status status =
        set_status(node, NULL, (struct write_op){ 0 }, id, waits ? "pending" : "active",
                   job->who, &(struct write_result){ 0 });

    if (status != OK || job->cause != CAUSE_COUNT)
        return status;
    node->pending_work->lapses_recovered = true;
    return turn_check(node, repeat_daily_job(node));
}

enum status lapse_take_back(struct node *node, const struct provisional *lapse, const char *who)
{
    const struct write_scratch *scratch;
    struct write_op op = { 0 };
    struct member_facts facts;
    struct write_result result;
    enum status status;

    if ((status = batch_open(node)) != OK || (status = write_load(node, lapse->id)) != OK)
        return status;
    scratch = &node->batch->scratch;
    /* A recovery may have replaced the member. */
    if (!scratch->exists || scratch->removed)
        return OK;
    member_facts_of(scratch->old[TIER_FEDERATION], &facts);
    if (facts.status != MEMBER_LAPSED)
        return OK;
    /* The member may be due today all the same. */
    if ((status = repeat_daily_job(node)) != OK)
        return status;
    /* Neither the lapse nor its undoing counts as a change of the member. */
    if (scratch->old_seq == lapse->seq)
        op.updated_s = lapse->updated_s;
    else
        (void)mp_map_get_uint(scratch->old[TIER_FEDERATION], "updated", &op.updated_s);
    return set_status(node, NULL, op, lapse->id, "active", who, &result);
}

enum status lapse_recover(struct node *node, const struct change *row)
{
    if (!early_lapses_is_suspect(row, today_begun(node)))
        return OK;
    node->pending_work->lapses_recovered = true;
    return repeat_daily_job(node);
}

/* Return true if the node can no longer sign.  The remaining members are lapsed in the next
 * run. */
static bool must_stop(struct node *node, struct lapse_job *job)
{
    const char *error;
    const char *remedy;

    job->result.status = signing_ready(node, &error, &remedy);
    return job->result.status != OK;
}

/* Confirmed lapses are recorded as a bulk change, so that they can be undone.  The record's
 * number stays 0 for other lapses, and if the history is too short to keep the record. */
static enum status open_bulk(struct node *node, struct lapse_job *job, struct import *bulk)
{
    enum status status;

    if (!job->confirmed)
        return OK;
    if (job->result.bulk != 0) {
        status = imports_get_bulk(&node->turn->txn, job->result.bulk, bulk);
        return status == NOT_FOUND ? OK : turn_check(node, status);
    }
    status = imports_begin_bulk(node, job->confirmed_by, BULK_LAPSE, SLICE_NONE, bulk);
    job->result.bulk = bulk->number;
    job->result.bulk_s = bulk->time_s;
    return status;
}

static enum status lapse_all(struct node *node, struct lapse_job *job,
                             const struct due_members *due)
{
    struct import bulk = { .number = 0 };
    enum status status = open_bulk(node, job, &bulk);

    for (size_t i = 0; i < due->count && status == OK; i++)
        if (due->actions[i] == ACTION_LAPSE)
            status = lapse_one(node, job, bulk.number != 0 ? &bulk : NULL, due->ids[i]);
        else if (due->actions[i] == ACTION_TAKE_BACK)
            status = take_back_one(node, job, due->ids[i]);
        else if (due->actions[i] == ACTION_BEGIN || due->actions[i] == ACTION_WAIT)
            status = follow_join_date(node, job, due->ids[i], due->actions[i] == ACTION_WAIT);
        else
            status = set_status(node, NULL, (struct write_op){ 0 }, due->ids[i], NULL, job->who,
                                &(struct write_result){ 0 });
    return status == OK && bulk.number != 0 ? imports_put(node, &bulk) : status;
}

static void list_all(struct lapse_job *job, const struct due_members *due)
{
    for (size_t i = 0; i < due->count; i++, job->result.lapsed++)
        if (job->result.lapsed < LAPSE_LISTED_MAX)
            memcpy(job->listed[job->result.lapsed], due->ids[i], ID_SIZE);
}

static bool write_slice(struct node *node, struct lapse_job *job)
{
    struct due_members due = { .count = 0 };
    bool more = false;

    if (must_stop(node, job))
        return true;
    job->kept_reached = job->reached;
    job->kept_result = job->result;
    if (turn_check(node, scan_slice(node, job, &due, &more)) != OK)
        return false;
    if (job->cause == CAUSE_DRY_RUN)
        list_all(job, &due);
    else if (due.count != 0 && lapse_all(node, job, &due) != OK)
        return false;
    if (more)
        return false;
    if (job->cause == CAUSE_DAILY && turn_write(node) != NULL)
        (void)turn_check(node, store_put_meta_uint(&node->turn->txn, META_LAPSE_DAY,
                                                   (uint64_t)job->rule.date));
    return true;
}

static bool lapse_slice(struct node *node, struct job *base)
{
    struct lapse_job *job = (struct lapse_job *)base;

    if (!job->started)
        start(node, job);
    if (!job->started)
        return false;
    const enum status status = early_lapses_read(node, &job->early);

    return status != AGAIN && turn_check(node, status) == OK && write_slice(node, job);
}

static void lapse_undo(struct node *node, struct job *base)
{
    struct lapse_job *job = (struct lapse_job *)base;

    (void)node;
    job->reached = job->kept_reached;
    job->result = job->kept_result;
    /* Nothing is written yet, and the end of the feed may have been rolled back. */
    if (job->reached == 0)
        job->started = false;
}

static void lapse_end(struct node *node, struct job *base)
{
    struct lapse_job *job = (struct lapse_job *)base;

    if (job->result.status == OK && (job->cause == CAUSE_DAILY || job->cause == CAUSE_EDIT)) {
        node->lapse->in_grace = job->result.in_grace;
        node->lapse->applied = job->rule.date;
    }
    if (job->result.lapsed != 0 && job->cause != CAUSE_DRY_RUN)
        log_event(LOG_NOTICE, "event=lapsed members=%llu",
                  (unsigned long long)job->result.lapsed);
    if (job->result.taken_back != 0)
        log_event(LOG_NOTICE,
                  "event=lapses_undone members=%llu remedy=\"check this computer's clock; the "
                  "members were lapsed while it was ahead\"",
                  (unsigned long long)job->result.taken_back);
    if (job->done != NULL)
        job->done(node, job->context, &job->result);
}

static void lapse_release(struct job *base)
{
    struct lapse_job *job = (struct lapse_job *)base;

    early_lapses_done(&job->early);
    free(job);
}

const struct job_kind job_lapse = {
    .slice = lapse_slice, .undo = lapse_undo, .end = lapse_end, .release = lapse_release
};

static enum status add_job(struct node *node, const struct lapse_job *model, int32_t date)
{
    struct lapse_job *job = malloc(sizeof *job);
    enum status status;

    if (job == NULL)
        return NO_MEMORY;
    *job = *model;
    job->rule = (struct lapse_rule){ date, year_of(node) };
    if ((status = jobs_add(node, &job->job)) != OK)
        free(job);
    return status;
}

/* Return the date before which memberships may lapse, or 0 if the clock is wrong. */
static int32_t lapse_date(struct node *node)
{
    return day_start_lapse_date(node, today_by_clock());
}

enum status lapse_begin(struct node *node, struct lapse_order order, lapse_done *done,
                        void *context)
{
    struct lapse_job job = { .job.kind = &job_lapse,
                             .confirmed = order.confirmed_by != NULL,
                             .listed = order.listed,
                             .cause = order.listed != NULL ? CAUSE_DRY_RUN : CAUSE_DAILY,
                             .who = DAILY_WRITER,
                             .done = done,
                             .context = context };
    const int32_t date = lapse_date(node);

    if (job.confirmed)
        (void)snprintf(job.confirmed_by, sizeof job.confirmed_by, "%s", order.confirmed_by);
    return date == 0 ? REFUSED : add_job(node, &job, date);
}

enum status lapse_begin_day(struct node *node, int32_t date, bool provisional, const char *who,
                            lapse_done *done)
{
    const struct lapse_job job = { .job.kind = &job_lapse,
                                   .cause = CAUSE_COUNT,
                                   .provisional = provisional,
                                   .follows_hq =
                                       !node->self->is_hq && calendar_of(node)->applications,
                                   .who = who,
                                   .done = done };

    return add_job(node, &job, date);
}

/* Check whether the rule has been applied for the date.  No member was entered before the day
 * on which the node began to track count dates. */
static bool is_applied(struct node *node, int32_t date)
{
    uint64_t day = 0;

    return date <= node->lapse->applied || date <= node->day_start->since ||
           turn_read(node) == NULL ||
           store_get_meta_uint(&node->turn->txn, META_LAPSE_DAY, &day) != OK ||
           day == (uint64_t)date;
}

bool lapse_holds(struct node *node)
{
    const struct lapse_job job = { .job.kind = &job_lapse,
                                   .cause = CAUSE_EDIT,
                                   .who = DAILY_WRITER };
    const int32_t date = lapse_date(node);

    /* On a full disk, the edit may be the removal that makes room. */
    if (node->turn->full_since_ms != 0 || is_applied(node, date))
        return lapse_is_running(node);
    return jobs_have(node, &job_lapse) || add_job(node, &job, date) == OK;
}

/* --- the survey --------------------------------------------------------------------------- */

/* Return the next count date if it is within a week, or else 0. */
static int32_t near_day(struct node *node, int32_t today)
{
    const int32_t coming = day_start_coming(node);

    return coming > today && coming <= today + DAY_NOTICE_DAYS ? coming : 0;
}

static bool needs_scan(const struct node *node, int32_t today)
{
    const struct lapse_survey *survey = node->lapse_survey;
    const struct year year = year_of(node);

    return today != survey->rule.date || year.ends != survey->rule.year.ends ||
           year.grace_days != survey->rule.year.grace_days ||
           year.unconfirmed != survey->rule.year.unconfirmed || lapse_survey_is_outdated(node);
}

/* Where memberships end all year round, a few end in every week. */
static void note_figures(struct node *node, struct lapse_figures now, int32_t ahead)
{
    const struct lapse_survey *survey = node->lapse_survey;
    const uint64_t ending =
        ahead == 0 ? 0 : lapse_survey_figures(survey, ahead).of[LAPSE_DUE] - now.of[LAPSE_DUE];

    node->lapse->in_grace = now.of[LAPSE_IN_GRACE];
    node->lapse->foreseen = guard_is_exceeded(ending, now.active) ? ending : 0;
    node->lapse->suggested_ends = lapse_survey_habit(survey).ends;
}

/* An unreadable row just ends the survey, because a warning is not worth failing the turn. */
static void survey_slice(struct node *node, int32_t ahead)
{
    struct lapse_survey *survey = node->lapse_survey;
    struct lapse *lapse = node->lapse;
    const bool scans = survey->phase == SURVEY_READING;
    const enum status status = lapse_survey_update(node);

    if (status == AGAIN)
        return;
    const struct lapse_figures now = lapse_survey_figures(survey, survey->rule.date);

    lapse->foreseen_date = ahead;
    lapse->survey_due = false;
    lapse->survey_at_ms = turn_now(node) + SURVEY_PAUSE_MS +
                          (scans ? (int64_t)(now.active / SURVEY_MEMBERS_PER_MS) : 0);
    if (status == OK)
        note_figures(node, now, ahead);
    else
        lapse_survey_stop(survey);
}

bool lapse_hurry_survey(struct node *node)
{
    if (node->lapse_survey->phase == SURVEY_COMPLETE && !needs_scan(node, lapse_date(node)))
        return true;
    node->lapse->survey_at_ms = turn_now(node);
    return false;
}

void lapse_turn(struct node *node)
{
    const struct lapse_survey *survey = node->lapse_survey;
    struct lapse *lapse = node->lapse;
    const int32_t today = lapse_date(node);
    const int32_t ahead = near_day(node, today);
    const bool scan_due = needs_scan(node, today);
    const bool figures_due = survey->changed || ahead != lapse->foreseen_date;

    if (ahead != lapse->foreseen_date)
        lapse->foreseen = 0;
    lapse->survey_due = today != 0 && !jobs_have(node, &job_lapse) &&
                        (scan_due || survey->phase == SURVEY_READING ||
                         (survey->phase == SURVEY_COMPLETE && figures_due));
    if (node->turn->failed || turn_now(node) < lapse_next_ms(node))
        return;
    if (scan_due)
        lapse_survey_begin(node, today);
    survey_slice(node, ahead);
}

int64_t lapse_next_ms(const struct node *node)
{
    const struct lapse *lapse = node->lapse;

    if (!lapse->survey_due)
        return INT64_MAX;
    return lapse->survey_at_ms != 0 ? lapse->survey_at_ms
                                    : node->self->started_ms + SURVEY_AFTER_START_MS;
}
