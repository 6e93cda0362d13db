/* SPDX-License-Identifier: MPL-2.0 */
/* former_rule.c - Run the job that surveys and erases former members. */
#include "daemon/erasure/former_rule.h"
#include "daemon/erasure/erase.h"
#include "daemon/erasure/former.h"
#include "daemon/own/fields.h"
#include "daemon/own/horizon.h"
#include "daemon/records/day_start.h"
#include "daemon/records/erased.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>

#define ERASURES_PER_SLICE 256

struct former_job {
    struct job job;
    enum { PHASE_QUEUED, PHASE_SURVEYING, PHASE_ERASING } phase;
    struct former_survey survey;
    size_t next; /* the next member of the survey to judge */
    bool missed; /* a member who was due has changed since the survey */
    uint64_t unconfirmed;
    uint64_t erased;
    uint64_t erased_before; /* before the slice, in case its turn is dropped */
};

bool former_rule_is_paused(struct node *node, const struct former_rule *rule)
{
    const struct restored report = restored_get(node);

    return rule->years != 0 && rule->epoch != feeds_own_mark(node)->epoch &&
           (!report.has_settings || restored_is_recent(node, report.time_s));
}

/* --- the job ------------------------------------------------------------------------------ */

/* The member is read again, because the survey may be many turns old. */
static enum status erase_if_due(struct node *node, struct former_job *job,
                                struct former_rule *rule, struct former *former)
{
    const int32_t today = job->survey.today;
    const enum former_state state = former_judge(former, rule, today).state;
    struct write_result result;
    enum status status;

    job->unconfirmed += state == FORMER_UNCONFIRMED;
    if (state != FORMER_DUE)
        return OK;
    status = former_refresh(node, former);
    job->missed |= status == NOT_FOUND;
    if (status != OK || former_judge(former, rule, today).state != FORMER_DUE)
        return status == NOT_FOUND ? OK : status;
    if ((status = erase_member(node, former->id, ERASED_BY_RULE, &result)) != OK)
        return status;
    job->erased += result.status == OK;
    rule->erased += result.status == OK;
    return OK;
}

static bool erase_some(struct node *node, struct former_job *job, struct former_rule *rule)
{
    bool ended;

    for (size_t i = 0; i < ROWS_PER_SLICE && job->next < job->survey.count &&
                       job->erased - job->erased_before < ERASURES_PER_SLICE;
         i++)
        if (turn_check(node, erase_if_due(node, job, rule, &job->survey.list[job->next++])) !=
            OK)
            return false;
    if (job->next == job->survey.count && job->missed)
        job->phase = PHASE_QUEUED;
    ended = job->next == job->survey.count && !job->missed;
    if (job->erased != 0)
        horizon_batch(node, ended);
    if (ended) {
        rule->applied = (uint64_t)job->survey.today;
        rule->unconfirmed = job->unconfirmed;
    }
    return retention_put(node, rule) == OK && ended;
}

/* A job that has to stop leaves `applied` alone, so daily.c starts it again. */
static bool former_slice(struct node *node, struct job *base)
{
    struct former_job *job = (struct former_job *)base;
    const int32_t today = today_trusted(node);
    struct former_rule rule;
    const char *error;
    const char *remedy;
    enum status status;

    job->erased_before = job->erased;
    if (turn_check(node, retention_get(node, &rule)) != OK)
        return false;
    if (rule.years == 0 || former_rule_is_paused(node, &rule) || today == 0 ||
        signing_ready(node, &error, &remedy) != OK)
        return true;
    if (job->phase == PHASE_QUEUED || today != job->survey.today) {
        former_survey_begin(node, &job->survey, today);
        job->phase = PHASE_SURVEYING;
        job->next = 0;
        job->missed = false;
        job->unconfirmed = 0;
    }
    if (job->phase == PHASE_SURVEYING) {
        status = former_survey_step(node, &job->survey);
        if (status != AGAIN && turn_check(node, status) == OK)
            job->phase = PHASE_ERASING;
        return false;
    }
    if (!day_start_holds(node))
        return erase_some(node, job, &rule);
    base->resume_ms = turn_now(node) + DAY_START_RETRY_MS;
    return false;
}

static void former_undo(struct node *node, struct job *base)
{
    struct former_job *job = (struct former_job *)base;

    (void)node;
    job->phase = PHASE_QUEUED;
    job->erased = job->erased_before;
}

static void former_end(struct node *node, struct job *base)
{
    const struct former_job *job = (struct former_job *)base;

    (void)node;
    if (job->erased != 0 || job->unconfirmed != 0)
        log_event(LOG_NOTICE, "event=retention_applied erased=%llu unconfirmed=%llu",
                  (unsigned long long)job->erased, (unsigned long long)job->unconfirmed);
}

static void former_release(struct job *base)
{
    former_survey_done(&((struct former_job *)base)->survey);
    free(base);
}

static const struct job_kind job_former = {
    .slice = former_slice, .undo = former_undo, .end = former_end, .release = former_release
};

enum status former_rule_set(struct node *node, unsigned years, uint64_t confirmed_seq)
{
    const struct former_rule rule = { .years = years,
                                      .epoch = feeds_own_mark(node)->epoch,
                                      .confirmed_seq = confirmed_seq,
                                      .agreed = 1 };
    const enum status status = retention_put(node, &rule);

    if (status != OK || years == 0)
        return status;
    for (struct job *job = node->jobs->first; job != NULL; job = job->next)
        if (job->kind == &job_former) { /* it has judged by the previous rule */
            ((struct former_job *)job)->phase = PHASE_QUEUED;
            job->ended = false;
        }
    (void)jobs_once(node, &job_former, sizeof(struct former_job));
    return OK;
}

void former_rule_plan(struct node *node, int32_t today)
{
    struct former_rule rule;

    if (retention_get(node, &rule) == OK && rule.years != 0 &&
        !former_rule_is_paused(node, &rule) && rule.applied != (uint64_t)today)
        (void)jobs_once(node, &job_former, sizeof(struct former_job));
}

bool former_rule_is_running(const struct node *node)
{
    return jobs_have(node, &job_former);
}
