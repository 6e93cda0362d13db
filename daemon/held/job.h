/* SPDX-License-Identifier: MPL-2.0 */
/* job.h - Write this node's next held file in a thread, from a snapshot of the store.
 *
 * making.c decides when, and starts a job between two turns. */
#ifndef CHAPTERD_HELD_JOB_H
#define CHAPTERD_HELD_JOB_H

#include "daemon/held/state.h"

/* Start the job, with the serial number that is stored.  No transaction may be open. */
enum status held_job_begin(struct node *node, const char *key, bool is_base) MUST_CHECK;
/* Check whether a job has a snapshot of the store open. */
bool held_job_runs(const struct node *node);
/* Wait for the job, put its file on the own shelf, and free the job. */
enum status held_job_finish(struct node *node) MUST_CHECK;
/* Wait for any job, and discard its file. */
void held_job_drop(struct node *node);

#endif
