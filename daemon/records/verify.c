/* SPDX-License-Identifier: MPL-2.0 */
/* verify.c - Run recounts as jobs, for one feed after a mismatch or for all feeds on
 * request. */
#include "daemon/records/verify.h"
#include "daemon/records/recount.h"
#include "daemon/turn/commit.h"
#include "daemon/turn/damage.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

#define FEEDS_PER_SLICE 32 /* when only the stored sums are checked */

/* --- one feed, for the fetch planner ------------------------------------------------------ */

struct recount_job {
    struct job job;
    uint32_t feed;
    unsigned tiers;
    struct recount *recount;
};

/* Leave out the tiers that switched generation since the snapshot, because their result is
 * outdated. */
static unsigned still_there(const struct node_feed *feed, unsigned tiers,
                            const struct recount_verdict *verdict)
{
    for (int tier = 0; tier < TIERS_PUBLISHED; tier++)
        if (feed->stored.tier[tier].generation != verdict->generation[tier])
            tiers &= ~(1u << tier);
    return tiers;
}

static void tell_replica(struct node *node, const struct recount_job *job, unsigned tiers,
                         bool clean)
{
    if (tiers == 0)
        return;
    if (!clean)
        damage_note_copy(node, job->feed, tiers);
    else
        feeds_tell(node, &(struct replica_input){ .kind = INPUT_RECOUNTED,
                                                  .feed = job->feed,
                                                  .tiers = tiers,
                                                  .clean = true });
}

static void tell_result(struct node *node, struct recount_job *job)
{
    const struct node_feed *feed = node->feeds->list[job->feed];
    struct recount_verdict verdict;
    const enum status status = recount_judge(job->recount, &verdict);
    unsigned tiers;

    if (status == STORE_DAMAGED) {
        tell_replica(node, job, job->tiers, false);
        return;
    }
    if (status != OK)
        return; /* the next mismatch triggers another recount */
    tiers = still_there(feed, job->tiers & verdict.held, &verdict);
    tell_replica(node, job, tiers & ~verdict.wrong, true);
    tell_replica(node, job, tiers & verdict.wrong, false);
}

/* A recount reads a snapshot, which covers only the data file, so make a checkpoint first. If
 * that fails, recount the state of the last checkpoint. */
static bool waits_for_checkpoint(struct node *node, struct job *job)
{
    if (commit_checkpoint(node) != AGAIN)
        return false;
    job->stays = true; /* run in the next turn, which starts with an empty log */
    return true;
}

static bool recount_job_slice(struct node *node, struct job *base)
{
    struct recount_job *job = (struct recount_job *)base;
    bool done = false;
    enum status status = OK;

    if (job->recount == NULL && waits_for_checkpoint(node, base))
        return false;
    if (job->recount == NULL)
        status =
            recount_open(node->turn->store, node->feeds->list[job->feed]->replica.feed.origin,
                         false, job->tiers, RECOUNT_ROWS, &job->recount);
    if (status == OK)
        status = recount_slice(job->recount, ROWS_PER_SLICE, &done);
    if (status == OK && done)
        tell_result(node, job);
    if (status == STORE_DAMAGED)
        tell_replica(node, job, job->tiers, false);
    if (status == OK && !done) {
        job->job.stays = true;
        return false;
    }
    recount_close(&job->recount);
    return true;
}

static void recount_job_release(struct job *base)
{
    struct recount_job *job = (struct recount_job *)base;

    recount_close(&job->recount);
    free(job);
}

static const struct job_kind job_recount = { .slice = recount_job_slice,
                                             .release = recount_job_release };

enum status verify_recount(struct node *node, uint32_t feed, unsigned tiers)
{
    struct recount_job *job;
    enum status status;

    for (struct job *other = node->jobs->first; other != NULL; other = other->next) {
        job = (struct recount_job *)other;
        if (other->kind == &job_recount && job->feed == feed && job->recount == NULL &&
            !other->ended) {
            job->tiers |= tiers;
            return OK;
        }
    }
    if ((job = calloc(1, sizeof *job)) == NULL)
        return NO_MEMORY;
    job->job.kind = &job_recount;
    job->feed = feed;
    job->tiers = tiers;
    if ((status = jobs_add(node, &job->job)) != OK)
        free(job);
    return status;
}

void verify_turn(struct node *node)
{
    struct pending_work *pending_work = node->pending_work;

    if (!pending_work->recount_due)
        return;
    pending_work->recount_due = false;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        if (pending_work->recount[i] != 0 &&
            verify_recount(node, i, pending_work->recount[i]) != OK)
            log_event(LOG_WARNING, "event=recount_put_off feed=%s",
                      node->feeds->list[i]->replica.feed.origin);
        pending_work->recount[i] = 0;
    }
}

int64_t verify_next_ms(const struct node *node)
{
    return node->pending_work->recount_due ? turn_now(node) : INT64_MAX;
}

/* --- all feeds, for the operator ---------------------------------------------------------- */

struct verify_job {
    struct job job;
    enum recount_depth depth;
    char origin[CODE_SIZE]; /* the feed that was opened last */
    struct recount *recount;
    verify_done *done;
    void *context;
    struct verify_result result;
};

static void note_difference(struct verify_job *job, const struct recount_verdict *verdict,
                            const char *reason)
{
    struct verify_result *result = &job->result;
    struct verify_difference *difference;
    const int tier = verdict->wrong & TIERS_FEDERATION ? TIER_FEDERATION : TIER_HQ;

    if (result->difference_count == ORIGINS_MAX)
        return;
    difference = &result->differences[result->difference_count++];
    memcpy(difference->origin, job->origin, CODE_SIZE);
    memcpy(difference->expected, verdict->expected[tier], HASH_SIZE);
    memcpy(difference->actual, verdict->actual[tier], HASH_SIZE);
    difference->reason = reason;
}

static void feed_unreadable(struct verify_job *job, enum status status)
{
    static const struct recount_verdict unreadable = { .wrong = TIERS_FEDERATION };

    job->result.origins++;
    note_difference(job, &unreadable, status_text(status));
}

/* R13.11: Recount the failed tiers for the fetch planner. It then fetches them again, and they
 * are not served to peers until they arrive. */
static void repair(struct node *node, const struct verify_job *job, unsigned wrong)
{
    const uint32_t feed = feeds_find(node, job->origin);

    if (job->depth == RECOUNT_ALL && feed != NO_PEER && !node->feeds->list[feed]->replica.own &&
        verify_recount(node, feed, wrong) != OK)
        log_event(
            LOG_WARNING,
            "event=recount_not_begun feed=%s remedy=\"run chapterctl verify --deep again\"",
            job->origin);
}

static void feed_done(struct node *node, struct verify_job *job, enum status status)
{
    struct recount_verdict verdict = { 0 };

    if (status == OK)
        status = recount_judge(job->recount, &verdict);
    recount_close(&job->recount);
    job->job.stays = false;
    if (status != OK) {
        feed_unreadable(job, status);
        if (status == STORE_DAMAGED)
            repair(node, job, TIERS_BOTH);
        return;
    }
    if (verdict.held == 0)
        return;
    job->result.origins++;
    job->result.members += verdict.members;
    if (verdict.wrong != 0) {
        note_difference(job, &verdict, verdict.reason);
        repair(node, job, verdict.wrong);
    }
}

/* Return true when no feed is left. */
static bool verify_step(struct node *node, struct verify_job *job)
{
    bool done = false;
    uint64_t rows;
    enum status status = OK;

    if (job->recount == NULL) {
        if (waits_for_checkpoint(node, &job->job))
            return false;
        status = recount_open(node->turn->store, job->origin, true, TIERS_BOTH, job->depth,
                              &job->recount);
        if (status != OK) {
            if (status != NOT_FOUND)
                feed_unreadable(job, status);
            return true;
        }
        memcpy(job->origin, recount_origin(job->recount), CODE_SIZE);
    }
    rows = recount_rows(job->recount);
    status = recount_slice(job->recount, ROWS_PER_SLICE, &done);
    node->turn->counters.rows_recounted += recount_rows(job->recount) - rows;
    if (status != OK || done)
        feed_done(node, job, status);
    else
        job->job.stays = true;
    return false;
}

static bool verify_slice(struct node *node, struct job *base)
{
    struct verify_job *job = (struct verify_job *)base;
    const int feeds = job->depth == RECOUNT_STORED ? FEEDS_PER_SLICE : 1;

    for (int i = 0; i < feeds; i++)
        if (verify_step(node, job))
            return true;
    return false;
}

static void verify_end(struct node *node, struct job *base)
{
    struct verify_job *job = (struct verify_job *)base;

    job->done(node, job->context, &job->result);
}

static void verify_release(struct job *base)
{
    struct verify_job *job = (struct verify_job *)base;

    recount_close(&job->recount);
    free(job);
}

static const struct job_kind job_verify = { .slice = verify_slice,
                                            .end = verify_end,
                                            .release = verify_release };

enum status verify_begin(struct node *node, bool deep, verify_done *done, void *context)
{
    struct verify_job *job = calloc(1, sizeof *job);
    enum status status;

    if (job == NULL)
        return NO_MEMORY;
    job->job.kind = &job_verify;
    job->depth = deep ? RECOUNT_ALL : RECOUNT_STORED;
    job->done = done;
    job->context = context;
    if ((status = jobs_add(node, &job->job)) != OK)
        free(job);
    return status;
}
