/* SPDX-License-Identifier: MPL-2.0 */
/* jobs.c - Queue background jobs and run one slice per turn. */
#include "daemon/turn/jobs.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>

enum status jobs_add(struct node *node, struct job *job)
{
    struct job **end = &node->jobs->first;
    size_t count = 0;

    for (; *end != NULL; end = &(*end)->next)
        count++;
    if (count >= JOBS_MAX)
        return AGAIN;
    job->next = NULL;
    *end = job;
    return OK;
}

bool jobs_have(const struct node *node, const struct job_kind *kind)
{
    for (const struct job *job = node->jobs->first; job != NULL; job = job->next)
        if (job->kind == kind)
            return true;
    return false;
}

void jobs_drop_all(struct node *node)
{
    while (node->jobs->first != NULL) {
        struct job *job = node->jobs->first;

        node->jobs->first = job->next;
        job->kind->release(job);
    }
}

static struct job *runnable(const struct node *node)
{
    const int64_t now = turn_now(node);

    for (struct job *job = node->jobs->first; job != NULL; job = job->next)
        if (job->resume_ms <= now)
            return job;
    return NULL;
}

static void unlink_job(struct node *node, struct job *job)
{
    struct job **at = &node->jobs->first;

    while (*at != job)
        at = &(*at)->next;
    *at = job->next;
    job->next = NULL;
}

static void to_the_end(struct node *node, struct job *job)
{
    struct job **end = &node->jobs->first;

    unlink_job(node, job);
    while (*end != NULL)
        end = &(*end)->next;
    *end = job;
}

static void run(struct node *node, struct job *job)
{
    if (job->dropped && job->kind->undo != NULL) {
        job->kind->undo(node, job);
        job->dropped = false;
        job->ended = false;
        job->resume_ms = turn_now(node) + JOB_PAUSE_MS;
        return;
    }
    if (job->ended) {
        unlink_job(node, job);
        if (job->kind->end != NULL)
            job->kind->end(node, job);
        job->kind->release(job);
        return;
    }
    job->open = true;
    job->dropped = false;
    job->commits_failed = node->turn->counters.commits_failed;
    job->ended = job->kind->slice(node, job);
    /* A job that can undo its slice pauses when it does so. */
    if (node->turn->damage.has_failed_turn && job->kind->undo == NULL)
        job->resume_ms = turn_now(node) + JOB_PAUSE_MS;
    if (!job->stays)
        to_the_end(node, job);
}

void jobs_release(struct job *job)
{
    free(job);
}

bool jobs_once(struct node *node, const struct job_kind *kind, size_t size)
{
    struct job *job;

    if (jobs_have(node, kind))
        return true;
    if ((job = calloc(1, size)) == NULL)
        return false;
    job->kind = kind;
    if (jobs_add(node, job) == OK)
        return true;
    free(job);
    return false;
}

void jobs_settle(struct node *node)
{
    for (struct job *job = node->jobs->first; job != NULL; job = job->next) {
        if (job->open)
            job->dropped = job->commits_failed != node->turn->counters.commits_failed;
        job->open = false;
    }
}

bool jobs_turn(struct node *node)
{
    struct job *job;

    if (node->turn->failed)
        return false;
    if ((job = runnable(node)) != NULL)
        run(node, job);
    return runnable(node) != NULL;
}

int64_t jobs_next_ms(const struct node *node)
{
    int64_t due = INT64_MAX;

    for (const struct job *job = node->jobs->first; job != NULL; job = job->next)
        if (job->resume_ms < due)
            due = job->resume_ms;
    return due;
}
