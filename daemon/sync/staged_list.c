/* SPDX-License-Identifier: MPL-2.0 */
/* staged_list.c - Read staged rows as a list, and keep its validation between turns. */
#include "daemon/sync/staged_list.h"
#include "daemon/records/apply.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

/* A restart or a failed turn loses this state, and the delta is then fetched again. */
struct staged_progress {
    struct validation basis; /* as it began */
    struct validation validation;
    uint64_t reached; /* the sequence number of the last validated row */
};

/* --- the source --------------------------------------------------------------------------- */

struct source {
    struct rows *rows;
    struct node *node;
    uint32_t generation;
    size_t left; /* the source ends after so many more rows */
    uint64_t reached;
    enum status status; /* of reading */
};

static bool source_next(void *context, struct change *out_change)
{
    struct source *source = context;

    if (source->left == 0)
        return false;
    if (!rows_next(source->rows, out_change)) {
        source->status = rows_status(source->rows);
        return false;
    }
    source->left--;
    source->reached = out_change->seq;
    return true;
}

static void source_rewind(void *context)
{
    struct source *source = context;

    rows_rewind(source->rows);
}

static bool source_has(void *context, const uint8_t id[ID_SIZE])
{
    struct source *source = context;
    struct store_row row;

    return store_get_row(&source->node->turn->txn, source->generation, id, &row) == OK;
}

static void source_close(struct source *source)
{
    rows_close(&source->rows);
}

/* `rows` is NULL if memory has run out. */
static struct source source_open(struct node *node, const struct store_staging *staging,
                                 uint64_t after, size_t max)
{
    return (struct source){ .rows = rows_open(node, staging->generation, staging->tiers, after),
                            .node = node,
                            .generation = staging->generation,
                            .left = max,
                            .reached = after };
}

static struct change_source list_of(struct source *source)
{
    return (struct change_source){ source_next, source_rewind, source_has, source };
}

/* --- validating and applying -------------------------------------------------------------- */

static bool is_same_basis(const struct validation *a, const struct validation *b)
{
    if (a->tiers != b->tiers || memcmp(a->from, b->from, sizeof a->from) != 0)
        return false;
    FOR_TIERS (tier, a->tiers)
        if (!digest_sum_equal(&a->sum[tier], &b->sum[tier]))
            return false;
    return true;
}

/* Start over if the feed's rows have changed since the first slice, as after a redaction. */
static enum status resume(struct node *node, uint32_t index, unsigned tiers,
                          const struct head *head)
{
    struct node_feed *feed = node->feeds->list[index];
    struct validation basis;
    const enum status status = apply_begin(node, index, tiers, head, &basis);

    if (status != OK ||
        (feed->progress != NULL && is_same_basis(&feed->progress->basis, &basis)))
        return status;
    if (feed->progress == NULL && (feed->progress = malloc(sizeof *feed->progress)) == NULL)
        return NO_MEMORY;
    *feed->progress = (struct staged_progress){ .basis = basis, .validation = basis };
    return OK;
}

enum status staged_list_validate_slice(struct node *node, uint32_t index,
                                       const struct store_staging *staging,
                                       const struct head *head,
                                       struct validation *out_validation)
{
    enum status status = resume(node, index, staging->tiers, head);

    if (status != OK)
        return status;
    struct staged_progress *progress = node->feeds->list[index]->progress;
    CLEANUP(source_close)
    struct source source =
        source_open(node, staging, progress->reached, node->self->config.rows_per_slice);
    struct change_source list = list_of(&source);

    if (source.rows == NULL)
        return NO_MEMORY;
    if ((status = apply_validate(node, index, head, &list, &progress->validation)) != OK ||
        (status = source.status) != OK)
        return status;
    progress->reached = source.reached;
    if (source.left == 0)
        return AGAIN;
    *out_validation = progress->validation;
    return OK;
}

enum status staged_list_apply(struct node *node, uint32_t index, unsigned tiers,
                              const struct store_staging *staging, const struct head *head,
                              struct validation *validation, unsigned *out_applied,
                              unsigned *out_paused)
{
    CLEANUP(source_close) struct source source = source_open(node, staging, 0, SIZE_MAX);
    const struct slice envelope = signed_head_bytes(&staging->head);
    struct change_source list = list_of(&source);

    if (source.rows == NULL)
        return turn_check(node, NO_MEMORY);
    const enum status status =
        validation != NULL
            ? apply_finish(node, index, head, envelope, &list, validation, out_applied,
                           out_paused)
            : apply_list(node, index, tiers, head, envelope, &list, out_applied, out_paused);

    return turn_check(node, status == OK ? source.status : status);
}
