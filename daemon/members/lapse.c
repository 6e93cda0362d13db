/* SPDX-License-Identifier: MPL-2.0 */
/* lapse.c - Mark this chapter's active members as lapsed once their `expires` date has passed.
 *
 * The members are counted first.  They are changed only if they are few or the operator has
 * confirmed.  Before a count date, the members who will have expired by then are counted
 * too. */
#include "daemon/members/lapse.h"
#include "daemon/own/fields.h"
#include "daemon/own/write.h"
#include "daemon/records/day_start.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/day.h"

#include <stdlib.h>
#include <string.h>

#define LAPSES_PER_SLICE 1024
#define FORESEE_AFTER_START_MS 5000 /* let the node catch up first */
#define FORESEE_PAUSE_MS 1000
#define FORESEE_MEMBERS_PER_MS 10 /* the pause grows with the work */

enum lapse_phase { LAPSE_COUNTING, LAPSE_WRITING };

struct lapse_job {
    struct job job;
    bool confirmed;
    bool of_day;
    const char *who;
    enum lapse_phase phase;
    int32_t today;
    int32_t ahead;      /* today or a later date */
    uint64_t due_ahead; /* additional members who are due by `ahead` */
    uint64_t reached;   /* progress through this node's feed, up to `last` */
    uint64_t last;      /* end of the feed at the start; lapses are written after it */
    uint64_t active;
    uint64_t kept_reached; /* progress before the slice, in case its turn is dropped */
    uint64_t kept_lapsed;
    bool asks;
    struct lapse_result result;
    lapse_done *done;
    void *context;
};

/* The chapter may keep the field in any tier. */
static bool expires_of(struct store_txn *txn, const struct change *change,
                       struct slice *out_expires)
{
    struct slice private_map;

    return mp_map_get_text(change->value[TIER_FEDERATION], "expires", out_expires) ||
           ((change->tiers & TIERS_HQ) &&
            mp_map_get_text(change->value[TIER_HQ], "expires", out_expires)) ||
           (store_get_private(txn, change->id, &private_map) == OK &&
            mp_map_get_text(private_map, "expires", out_expires));
}

/* Return true if the record is a member who must be lapsed.  Sets `*out_active` if it is an
 * active member. */
static bool is_due(struct store_txn *txn, const struct change *change, int32_t today,
                   bool *out_active)
{
    const struct slice value = change->value[TIER_FEDERATION];
    struct member_facts facts;
    struct slice expires;
    int32_t days;

    *out_active = false;
    if (change->type != RECORD_MEMBER || value_is_removal(value))
        return false;
    member_facts_of(value, &facts);
    *out_active = facts.status == MEMBER_ACTIVE;
    return *out_active && expires_of(txn, change, &expires) && date_parse(expires, &days) &&
           days < today;
}

/* Scan up to ROWS_PER_SLICE of this node's rows and count the members who are due.  Unless
 * `out_ids` is NULL, it receives at most LAPSES_PER_SLICE of their ids.  Sets `*out_more` if
 * rows remain. */
static enum status scan(struct node *node, struct lapse_job *job, uint8_t (*out_ids)[ID_SIZE],
                        size_t *out_due, bool *out_more)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn = turn_read(node);
    struct change change;
    size_t due = 0;
    enum status status;

    *out_more = false;
    *out_due = 0;
    if (txn == NULL)
        return node->turn->error;
    if (generation == 0)
        return OK;
    status = store_cursor_open(txn, generation, TIERS_BOTH, job->reached, &cursor);
    for (size_t rows = 0; status == OK; rows++) {
        bool active;

        if (rows == ROWS_PER_SLICE || (out_ids != NULL && due == LAPSES_PER_SLICE)) {
            *out_more = true;
            break;
        }
        if ((status = store_cursor_next(&cursor, &change)) != OK || change.seq > job->last)
            break;
        job->reached = change.seq;
        if (is_due(txn, &change, job->today, &active)) {
            if (out_ids != NULL)
                memcpy(out_ids[due], change.id, ID_SIZE);
            due++;
        } else if (out_ids == NULL && active && job->ahead > job->today) {
            job->due_ahead += is_due(txn, &change, job->ahead, &active);
        }
        job->active += active && out_ids == NULL;
    }
    *out_due = due;
    return status == NOT_FOUND ? OK : status;
}

/* Return true if this many members may be lapsed without confirmation. */
static bool are_few(const struct lapse_job *job, uint64_t due)
{
    return due <= LAPSE_ALWAYS_ALLOWED || due * 100 <= job->active * LAPSE_PERCENT_MAX;
}

static bool may_lapse(const struct lapse_job *job)
{
    return job->confirmed || are_few(job, job->result.due + job->due_ahead);
}

static bool count_slice(struct node *node, struct lapse_job *job)
{
    size_t due = 0;
    bool more = false;

    if (turn_check(node, scan(node, job, NULL, &due, &more)) != OK)
        return false;
    job->result.due += due;
    if (more)
        return false;
    if (!may_lapse(job)) {
        job->asks = true;
        return true;
    }
    job->phase = LAPSE_WRITING;
    job->reached = 0;
    job->kept_reached = 0;
    return false;
}

static enum status lapse_one(struct node *node, struct lapse_job *job,
                             const uint8_t id[ID_SIZE])
{
    /* {"status": "lapsed"} */
    static const uint8_t fields[] = { 0x81, 0xa6, 's', 't', 'a', 't', 'u', 's',
                                      0xa6, 'l',  'a', 'p', 's', 'e', 'd' };
    struct write_op op = { .has_id = true,
                           .type = RECORD_MEMBER,
                           .fields = slice_of(fields, sizeof fields) };
    struct write_result result;
    enum status status;

    memcpy(op.id, id, ID_SIZE);
    if ((status = write_apply(node, &op, job->who, &result)) != OK)
        return status;
    if (result.status == OK)
        job->result.lapsed++;
    else
        log_event(LOG_WARNING, "event=lapse_refused status=%s", status_name(result.status));
    return OK;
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

static bool write_slice(struct node *node, struct lapse_job *job)
{
    uint8_t ids[LAPSES_PER_SLICE][ID_SIZE];
    size_t due = 0;
    bool more = false;

    if (must_stop(node, job))
        return true;
    job->kept_reached = job->reached;
    job->kept_lapsed = job->result.lapsed;
    if (turn_check(node, scan(node, job, ids, &due, &more)) != OK)
        return false;
    for (size_t i = 0; i < due; i++)
        if (lapse_one(node, job, ids[i]) != OK)
            return false;
    if (more)
        return false;
    if (!job->of_day && turn_write(node) != NULL)
        (void)turn_check(
            node, store_put_meta_uint(&node->turn->txn, META_LAPSE_DAY, (uint64_t)job->today));
    return true;
}

static bool lapse_slice(struct node *node, struct job *base)
{
    struct lapse_job *job = (struct lapse_job *)base;

    return job->phase == LAPSE_COUNTING ? count_slice(node, job) : write_slice(node, job);
}

static void lapse_undo(struct node *node, struct job *base)
{
    struct lapse_job *job = (struct lapse_job *)base;

    (void)node;
    job->reached = job->kept_reached;
    job->result.lapsed = job->kept_lapsed;
    job->asks = false;
    if (job->phase == LAPSE_COUNTING) {
        job->result.due = 0;
        job->due_ahead = 0;
        job->active = 0;
    }
}

static void lapse_end(struct node *node, struct job *base)
{
    struct lapse_job *job = (struct lapse_job *)base;

    job->result.waiting = job->asks ? job->result.due : 0;
    if (job->result.waiting != 0 && node->lapse->asked != job->result.due)
        log_event(LOG_WARNING,
                  "event=lapse_asks due=%llu active=%llu remedy=\"if that many memberships "
                  "have really expired, run chapterctl members lapse --confirm\"",
                  (unsigned long long)job->result.due, (unsigned long long)job->active);
    if (job->result.status == OK && (!job->of_day || job->result.waiting != 0))
        node->lapse->asked = job->result.waiting;
    if (job->result.lapsed != 0)
        log_event(LOG_NOTICE, "event=lapsed members=%llu",
                  (unsigned long long)job->result.lapsed);
    if (job->done != NULL)
        job->done(node, job->context, &job->result);
}

static void lapse_release(struct job *base)
{
    free(base);
}

const struct job_kind job_lapse = {
    .slice = lapse_slice, .undo = lapse_undo, .end = lapse_end, .release = lapse_release
};

static enum status add_job(struct node *node, const struct job_kind *kind,
                           const struct lapse_job *model)
{
    struct lapse_job *job = malloc(sizeof *job);
    enum status status;

    if (job == NULL)
        return NO_MEMORY;
    *job = *model;
    job->job.kind = kind;
    job->last = feeds_own_mark(node)->seq;
    if ((status = jobs_add(node, &job->job)) != OK)
        free(job);
    return status;
}

enum status lapse_begin(struct node *node, bool confirmed, lapse_done *done, void *context)
{
    const int32_t today = day_start_lapse_date(node, day_start_today());

    if (today == 0)
        return REFUSED;
    return add_job(node, &job_lapse,
                   &(struct lapse_job){ .confirmed = confirmed,
                                        .who = "daily job",
                                        .today = today,
                                        .ahead = today,
                                        .done = done,
                                        .context = context });
}

enum status lapse_begin_day(struct node *node, int32_t date, int32_t ahead, const char *who,
                            lapse_done *done)
{
    return add_job(
        node, &job_lapse,
        &(struct lapse_job){
            .of_day = true, .who = who, .today = date, .ahead = ahead, .done = done });
}

/* --- looking ahead ------------------------------------------------------------------------ */

/* An unreadable row just ends the count, because a warning is not worth failing the turn. */
static bool foresee_slice(struct node *node, struct job *job)
{
    size_t due = 0;
    bool more = false;

    return scan(node, (struct lapse_job *)job, NULL, &due, &more) != OK || !more;
}

static void foresee_end(struct node *node, struct job *base)
{
    const struct lapse_job *job = (struct lapse_job *)base;
    struct lapse *lapse = node->lapse;

    lapse->foreseen = are_few(job, job->due_ahead) ? 0 : job->due_ahead;
    lapse->foreseen_date = job->ahead;
    lapse->foreseen_seq = job->last;
    lapse->foresee_at_ms =
        turn_now(node) + FORESEE_PAUSE_MS + (int64_t)(job->active / FORESEE_MEMBERS_PER_MS);
}

static const struct job_kind job_foresee = { .slice = foresee_slice,
                                             .end = foresee_end,
                                             .release = lapse_release };

/* Return the next count date if it is within a week, or else 0. */
static int32_t near_day(struct node *node)
{
    const int32_t today = day_start_today();
    const int32_t coming = day_start_coming(node);

    return coming > today && coming <= today + DAY_NOTICE_DAYS ? coming : 0;
}

void lapse_turn(struct node *node)
{
    struct lapse *lapse = node->lapse;
    const int32_t date = near_day(node);

    if (date != lapse->foreseen_date)
        lapse->foreseen = 0;
    lapse->foresee_due =
        date != 0 && !jobs_have(node, &job_foresee) &&
        (date != lapse->foreseen_date || feeds_own_mark(node)->seq != lapse->foreseen_seq);
    if (turn_now(node) < lapse_next_ms(node))
        return;
    lapse->foresee_at_ms = turn_now(node) + FORESEE_PAUSE_MS;
    lapse->foresee_due =
        add_job(node, &job_foresee,
                &(struct lapse_job){ .today = day_start_today(), .ahead = date }) != OK;
}

int64_t lapse_next_ms(const struct node *node)
{
    const struct lapse *lapse = node->lapse;

    if (!lapse->foresee_due)
        return INT64_MAX;
    return lapse->foresee_at_ms != 0 ? lapse->foresee_at_ms
                                     : node->self->started_ms + FORESEE_AFTER_START_MS;
}
