/* SPDX-License-Identifier: MPL-2.0 */
/* sweep.c - Run the job that garbage-collects discarded generations. */
#include "daemon/records/sweep.h"
#include "daemon/records/census.h"
#include "daemon/records/persons.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/jobs.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

struct sweep_context {
    struct node *node;
    uint32_t feed; /* cached from the previous row, since an origin's rows come together */
};

/* HQ: After a row is deleted, match its membership again from the rows that remain. */
static enum status swept(void *context, const char *origin, const uint8_t id[ID_SIZE])
{
    struct sweep_context *sweep = context;
    struct node *node = sweep->node;
    struct change change = { 0 };

    memcpy(change.id, id, ID_SIZE);
    if (sweep->feed == NO_PEER ||
        strcmp(node->feeds->list[sweep->feed]->replica.feed.origin, origin) != 0)
        sweep->feed = feeds_find(node, origin);
    return sweep->feed == NO_PEER ? OK : persons_state(node, sweep->feed, &change);
}

static bool sweep_slice(struct node *node, struct job *job)
{
    struct sweep_context context = { node, NO_PEER };

    (void)job;
    /* Flush the counters first, so that the sweep deletes them with their generation. */
    if (turn_write(node) == NULL || turn_check(node, census_flush(node)) != OK)
        return false;
    node->pending_work->sweep_more = false;
    (void)turn_check(node, store_sweep(&node->turn->txn, ROWS_PER_SLICE,
                                       node->self->is_hq ? swept : NULL, &context,
                                       &node->pending_work->sweep_more));
    return !node->pending_work->sweep_more;
}

static void sweep_undo(struct node *node, struct job *job)
{
    (void)job;
    node->pending_work->sweep_more = true;
}

static const struct job_kind job_sweep = { .slice = sweep_slice,
                                           .undo = sweep_undo,
                                           .release = jobs_release };

static bool is_due(const struct node *node)
{
    return node->pending_work->sweep_more && !jobs_have(node, &job_sweep) && !BUG(NEVER_SWEPT);
}

void sweep_turn(struct node *node)
{
    if (!node->turn->failed && is_due(node))
        (void)jobs_once(node, &job_sweep, sizeof(struct job));
}

int64_t sweep_next_ms(const struct node *node)
{
    return is_due(node) ? turn_now(node) : INT64_MAX;
}
