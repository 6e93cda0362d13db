/* SPDX-License-Identifier: MPL-2.0 */
/* retention.c - Handle "retention.show" and "retention.set", which preview and set the rule
 * that erases former members.
 *
 * A preview waits for a job that surveys the members.  The job then stays for a while, so that
 * the following pages come from the same survey. */
#include "chapterd/control.h"
#include "daemon/control/commands.h"
#include "daemon/control/diagnosis/clock_doubt.h"
#include "daemon/control/listing.h"
#include "daemon/control/members/record.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/erasure/former.h"
#include "daemon/erasure/former_rule.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdio.h>
#include <stdlib.h>

#define SURVEY_KEPT_MS 30000
#define SURVEY_POLL_MS 20
#define NUMBER_SIZE 24

/* --- the survey --------------------------------------------------------------------------- */

struct preview_job {
    struct job job;
    struct former_survey survey;
    enum status status; /* AGAIN until the survey has ended */
};

static bool preview_slice(struct node *node, struct job *base)
{
    struct preview_job *job = (struct preview_job *)base;

    if (job->status != AGAIN)
        return true;
    if ((job->status = former_survey_step(node, &job->survey)) != AGAIN)
        base->resume_ms = turn_now(node) + SURVEY_KEPT_MS;
    return false;
}

static void preview_release(struct job *base)
{
    former_survey_done(&((struct preview_job *)base)->survey);
    free(base);
}

static const struct job_kind job_preview = { .slice = preview_slice,
                                             .release = preview_release };

static struct preview_job *find_job(const struct node *node)
{
    struct job *job = node->jobs->first;

    while (job != NULL && job->kind != &job_preview)
        job = job->next;
    return (struct preview_job *)job;
}

/* Get an ended survey.  A first page needs a new one.  Returns AGAIN while it runs. */
static enum status await_survey(struct request *request, int32_t today,
                                const struct former_survey **out_survey)
{
    struct node *node = request->node;
    struct preview_job *job = find_job(node);
    const bool begins = job == NULL || job->job.ended ||
                        (!request->job_asked && !ARGUMENT(request, cursor)->given);

    if (!jobs_once(node, &job_preview, sizeof *job))
        return request_error(request, REFUSED, "try again", "the daemon is too busy");
    job = find_job(node);
    request->job_asked = true;
    if (begins) {
        former_survey_begin(node, &job->survey, today);
        job->status = AGAIN;
        job->job.ended = false;
        job->job.resume_ms = 0;
    }
    if (job->status == AGAIN) {
        request->due_ms = turn_now(node) + SURVEY_POLL_MS;
        return AGAIN;
    }
    job->job.resume_ms = turn_now(node) + SURVEY_KEPT_MS;
    *out_survey = &job->survey;
    return job->status == OK ? OK : request_store_error(request, job->status);
}

/* --- arguments ---------------------------------------------------------------------------- */

static enum status check_years(struct request *request, uint64_t least)
{
    const struct argument *years = ARGUMENT(request, years);

    if (!years->given || (years->number >= least && years->number <= FORMER_YEARS_MAX))
        return OK;
    return request_error(request, USAGE, "chapterctl help retention",
                         "the number of years must be between 1 and %d", FORMER_YEARS_MAX);
}

/* Read a cursor or a position, which is a sequence number.  Keep *seq if there is none. */
static enum status read_seq(struct request *request, const struct argument *argument,
                            uint64_t *seq)
{
    char text[NUMBER_SIZE];
    char *end = text;

    if (!argument->given)
        return OK;
    if (slice_copy_text(argument->text, text, sizeof text) && text[0] >= '0' && text[0] <= '9')
        *seq = strtoull(text, &end, 10);
    if (end != text && *end == '\0')
        return OK;
    return request_error(request, USAGE, "use the value from a reply to retention.show",
                         "the cursor or position is not valid");
}

static enum status need_date(struct request *request, int32_t *out_today)
{
    if ((*out_today = today_trusted(request->node)) != 0)
        return OK;
    if (clock_doubt_parks(request))
        return AGAIN;
    return request_error(request, REFUSED, CLOCK_DOUBT_REMEDY,
                         "the date is in doubt, because %s. No former member is erased until "
                         "the date is certain.",
                         today_doubt_text(request->node));
}

/* --- the preview -------------------------------------------------------------------------- */

struct preview {
    const struct former_survey *survey;
    struct former_rule rule;
    uint64_t after;  /* the page begins after this sequence number */
    uint64_t cursor; /* the next page begins after this one; 0: there is none */
    uint64_t by_state[FORMER_STATE_COUNT];
    int32_t next;        /* the next date on which members are due */
    uint64_t next_count; /* 0: there is no such date */
    struct listing members;
    struct record_view view;
};

static void write_seq(struct mp_writer *writer, const char *key, uint64_t seq)
{
    char text[NUMBER_SIZE];

    (void)snprintf(text, sizeof text, "%llu", (unsigned long long)seq);
    mp_write_key_text(writer, key, text);
}

static void write_field(struct mp_writer *writer, const struct record_view *view,
                        const char *name)
{
    struct slice text;

    value_write_key_text(writer, name, record_view_text(view, name, &text) ? text : SLICE_NONE);
}

static enum status list_member(struct node *node, struct preview *preview,
                               const struct former *former, struct former_verdict verdict)
{
    static const char *const states[FORMER_STATE_COUNT] = { "later", "due", "unconfirmed",
                                                            "in_transfer" };
    struct mp_writer *writer;
    struct change row;
    enum status status =
        typed_records_read(node, node->feeds->own, RECORD_MEMBER, former->id, &row);

    if (status != OK || (status = record_view_init(&preview->view, node, feeds_own(node),
                                                   &node->turn->txn, &row, true)) != OK)
        return status == NOT_FOUND ? OK : status;
    writer = listing_add(&preview->members);
    const size_t map = mp_map_begin(writer);
    value_write_key_date(writer, "due", verdict.due);
    value_write_key_date(writer, "ended", verdict.ended);
    value_write_key_uuid(writer, "id", former->id);
    write_field(writer, &preview->view, "name");
    mp_write_key_text(writer, "state", states[verdict.state]);
    write_field(writer, &preview->view, "status");
    mp_map_end(writer, map);
    return OK;
}

static void count_member(struct preview *preview, struct former_verdict verdict)
{
    preview->by_state[verdict.state]++;
    if (verdict.state != FORMER_LATER)
        return;
    if (preview->next_count == 0 || verdict.due < preview->next) {
        preview->next = verdict.due;
        preview->next_count = 0;
    }
    preview->next_count += verdict.due == preview->next;
}

/* Only the first page has the totals, so that a later page costs no more than its rows. */
static enum status gather(struct request *request, struct preview *preview)
{
    const struct former_survey *survey = preview->survey;
    enum status status = OK;

    for (size_t i = 0; i < survey->count && status == OK; i++) {
        const struct former *former = &survey->list[i];
        struct former_verdict verdict;

        if (former->seq <= preview->after)
            continue;
        if (preview->after != 0 && preview->cursor != 0)
            break;
        verdict = former_judge(former, &preview->rule, survey->today);
        count_member(preview, verdict);
        if (preview->cursor != 0 ||
            (verdict.state == FORMER_LATER && !ARGUMENT(request, all)->flag))
            continue;
        if (preview->members.count == CONTROL_PAGE_ROWS_MAX)
            preview->cursor = former->seq - 1;
        else
            status = list_member(request->node, preview, former, verdict);
    }
    return status == OK ? OK : request_store_error(request, status);
}

static void write_totals(struct mp_writer *writer, const struct preview *preview)
{
    mp_write_text(writer, "totals");
    const size_t map = mp_map_begin(writer);
    value_write_key_date(writer, "date", preview->survey->today);
    mp_write_key_uint(writer, "due", preview->by_state[FORMER_DUE]);
    mp_write_key_uint(writer, "in_transfer", preview->by_state[FORMER_IN_TRANSFER]);
    mp_write_key_uint(writer, "later", preview->by_state[FORMER_LATER]);
    mp_write_key_uint(writer, "next_count", preview->next_count);
    value_write_key_date_if(writer, "next_date", preview->next_count != 0, preview->next);
    write_seq(writer, "position", preview->survey->last);
    mp_write_key_uint(writer, "unconfirmed", preview->by_state[FORMER_UNCONFIRMED]);
    mp_write_key_uint(writer, "years", preview->rule.years);
    mp_map_end(writer, map);
}

/* `preview` may be NULL. */
static void write_answer(struct mp_writer *writer, struct node *node,
                         const struct former_rule *rule, const struct preview *preview)
{
    const char *error;
    const char *remedy;

    const size_t map = mp_map_begin(writer);
    value_write_key_date_if(writer, "applied", rule->applied != 0, (int32_t)rule->applied);
    if (rule->years != 0 && signing_ready(node, &error, &remedy) == REFUSED)
        mp_write_key_text(writer, "blocked", error);
    if (preview != NULL && preview->cursor != 0)
        write_seq(writer, "cursor", preview->cursor);
    mp_write_key_uint(writer, "erased", rule->erased);
    if (preview != NULL)
        listing_write(writer, "members", &preview->members);
    mp_write_key_bool(writer, "paused", former_rule_is_paused(node, rule));
    mp_write_key_bool(writer, "running", former_rule_is_running(node));
    if (preview != NULL && preview->after == 0)
        write_totals(writer, preview);
    value_write_key_uint_if(writer, "years", rule->years != 0, rule->years);
    mp_map_end(writer, map);
}

static enum status answer_preview(struct request *request, struct mp_writer *writer,
                                  const struct former_rule *rule)
{
    const struct argument *years = ARGUMENT(request, years);
    const struct former_rule proposed = { .years = years->number,
                                          .confirmed_seq = UINT64_MAX,
                                          .agreed = 1 };
    struct preview preview = { .rule = years->given ? proposed : *rule };
    int32_t today;
    enum status status;

    if ((status = read_seq(request, ARGUMENT(request, cursor), &preview.after)) != OK ||
        (status = need_date(request, &today)) != OK ||
        (status = await_survey(request, today, &preview.survey)) != OK)
        return status;
    listing_init(&preview.members);
    if ((status = gather(request, &preview)) == OK)
        write_answer(writer, request->node, rule, &preview);
    listing_done(&preview.members);
    return status;
}

enum status control_retention_show(struct request *request, struct mp_writer *writer)
{
    struct former_rule rule;
    enum status status;

    if ((status = check_years(request, 1)) != OK)
        return status;
    if ((status = retention_get(request->node, &rule)) != OK)
        return request_store_error(request, status);
    if (!ARGUMENT(request, brief)->flag && (rule.years != 0 || ARGUMENT(request, years)->given))
        return answer_preview(request, writer, &rule);
    write_answer(writer, request->node, &rule, NULL);
    return OK;
}

/* Switching the rule off needs neither a certain date nor a node that can sign. */
enum status control_retention_set(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    const unsigned years = (unsigned)ARGUMENT(request, years)->number;
    const uint64_t newest = feeds_own_mark(node)->seq;
    uint64_t seen = newest;
    struct former_rule rule;
    int32_t today;
    enum status status;

    if ((status = check_years(request, 0)) != OK ||
        (status = read_seq(request, ARGUMENT(request, position), &seen)) != OK ||
        (years != 0 && ((status = server_may_write(request)) != OK ||
                        (status = need_date(request, &today)) != OK)))
        return status;
    if ((status = former_rule_set(node, years, seen < newest ? seen : newest)) != OK ||
        (status = retention_get(node, &rule)) != OK)
        return request_store_error(request, status);
    log_event(LOG_NOTICE, "event=retention_set years=%u uid=%lld", years,
              (long long)request->uid);
    write_answer(writer, node, &rule, NULL);
    return OK;
}
