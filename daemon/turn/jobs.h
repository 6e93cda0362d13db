/* SPDX-License-Identifier: MPL-2.0 */
/* jobs.h - Run long tasks in small slices, so that they do not block the event loop.
 *
 * Garbage collection, verification, erasure and similar tasks queue a job here. node_turn()
 * runs one slice of one job in each iteration of the event loop (a turn), round robin. */
#ifndef CHAPTERD_TURN_JOBS_H
#define CHAPTERD_TURN_JOBS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "chapterd/status.h"

struct backup_job;
struct node;

struct jobs {
    struct job *first;
    struct backup_job *backup; /* NULL if no backup is running */
};

#define JOBS_MAX 64
#define JOB_PAUSE_MS 10000 /* how long a writing job waits after a failed turn */

/* The callbacks of a job. A job ends only after the turn of its final slice is known to be
 * durable. */
struct job_kind {
    /* Do one slice of work. Return true if it was the final slice. */
    bool (*slice)(struct node *node, struct job *job);
    /* Undo the latest slice, whose turn was rolled back. May be NULL. */
    void (*undo)(struct node *node, struct job *job);
    void (*end)(struct node *node, struct job *job); /* may be NULL */
    void (*release)(struct job *job);                /* frees the job */
};

/* The first member of every job's struct. */
struct job {
    struct job *next;
    const struct job_kind *kind;
    int64_t resume_ms;       /* the job does not run before this time */
    uint64_t commits_failed; /* the counter's value when the latest slice began */
    bool open;               /* the turn of the latest slice is still in progress */
    bool dropped;            /* that turn was rolled back */
    bool ended;
    bool stays; /* keep its place in the queue, because it holds a snapshot */
};

/* Record for each job whether its latest slice was rolled back. Call this at the start of a
 * turn. */
void jobs_settle(struct node *node);
/* Run one slice. Return true if more work is ready to run. */
bool jobs_turn(struct node *node);
int64_t jobs_next_ms(const struct node *node);
void jobs_drop_all(struct node *node);
/* Append the job to the queue. Return AGAIN if the queue is full, in which case the caller
 * still owns the job. */
enum status jobs_add(struct node *node, struct job *job) MUST_CHECK;
bool jobs_have(const struct node *node, const struct job_kind *kind);
/* Free a job that owns no other resources. Use this as job_kind.release. */
void jobs_release(struct job *job);
/* Queue a zeroed job of that kind and size, unless one is already queued. Return false on
 * failure. */
bool jobs_once(struct node *node, const struct job_kind *kind, size_t size);

#endif
