/* SPDX-License-Identifier: MPL-2.0 */
/* feed_copy.c - Copy a feed's rows into a staged generation, and compute its sums. */
#include "daemon/sync/feed_copy.h"
#include "daemon/core/validate.h"
#include "daemon/records/rows.h"
#include "daemon/sync/answer.h"
#include "daemon/sync/staged_rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>

/* A restart or a failed turn loses this state, and the delta is then usually fetched again. */
struct feed_copy {
    bool is_hashing;   /* all rows are copied, and `sums` is being computed from them */
    bool saw_each_row; /* this state has existed since the first slice */
    uint64_t hashed_to;
    struct digest_sum sums[TIERS_PUBLISHED];
    struct digest_sum local[TIERS_PUBLISHED]; /* the feed's sums at the first slice */
};

static enum status get_local_sums(struct node *node, const struct node_feed *feed,
                                  unsigned tiers, struct digest_sum sums[TIERS_PUBLISHED])
{
    enum status status = OK;

    FOR_TIERS (tier, tiers)
        if (status == OK)
            status = store_get_sum(&node->turn->txn, feed->stored.tier[tier].generation,
                                   (enum tier)tier, &sums[tier]);
    return status;
}

static enum status begin(struct node *node, struct node_feed *feed,
                         const struct store_staging *staging)
{
    struct feed_copy *copy = feed->copy = calloc(1, sizeof *copy);
    enum status status;

    if (copy == NULL)
        return NO_MEMORY;
    copy->saw_each_row = staging->copied_to == 0;
    if ((status = staged_rows_get_sums(node, staging, copy->sums)) != OK ||
        (status = get_local_sums(node, feed, staging->tiers, copy->local)) != OK)
        return status;
    FOR_TIERS (tier, staging->tiers) {
        for (size_t i = 0; i < DIGEST_LANES; i++)
            copy->sums[tier].lanes[i] += copy->local[tier].lanes[i];
        copy->sums[tier].count += copy->local[tier].count;
        copy->sums[tier].bytes += copy->local[tier].bytes;
    }
    return OK;
}

static enum status copy_rows(struct node *node, struct node_feed *feed,
                             struct store_staging *staging, const struct head *head)
{
    const int tier = answer_leading_tier(staging->tiers);
    struct rows *rows =
        rows_open(node, feed->stored.tier[tier].generation, staging->tiers, staging->copied_to);
    struct id_order order = { 0 };
    struct leaves leaves;
    struct change row;
    size_t count = 0;
    enum status status = OK;

    if (rows == NULL)
        return NO_MEMORY;
    leaves_init(&leaves, staging->origin, feed->copy->sums);
    while (status == OK && count < node->self->config.rows_per_copy && rows_next(rows, &row)) {
        /* R13.9 */
        const bool has_expired = row.seq <= head->horizon && value_is_removal(row.value[tier]);

        count++;
        staging->copied_to = row.seq;
        if (!has_expired)
            status = staged_rows_put(node, staging, &leaves, &order, &row);
        if (has_expired || status == EXISTS) {
            staged_rows_count(&leaves, &row, -1);
            status = OK;
        }
    }
    leaves_done(&leaves);
    if (status == OK)
        status = rows_status(rows);
    rows_close(&rows);
    if (status != OK || (status = store_put_staging(&node->turn->txn, staging)) != OK)
        return status == INVALID ? MISMATCH : status;
    return count == node->self->config.rows_per_copy ? AGAIN : OK;
}

static enum status hash_rows(struct node *node, struct feed_copy *copy,
                             const struct store_staging *staging)
{
    struct rows *rows = rows_open(node, staging->generation, staging->tiers, copy->hashed_to);
    struct leaves leaves;
    struct change row;
    size_t count = 0;

    if (rows == NULL)
        return NO_MEMORY;
    leaves_init(&leaves, staging->origin, copy->sums);
    while (count < node->self->config.rows_per_slice && rows_next(rows, &row)) {
        count++;
        copy->hashed_to = row.seq;
        staged_rows_count(&leaves, &row, 1);
    }
    leaves_done(&leaves);
    const enum status status = rows_status(rows);

    rows_close(&rows);
    return status == OK && count == node->self->config.rows_per_slice ? AGAIN : status;
}

/* Check whether the derived sums describe the staged rows, and give the head. */
static bool derived_sums_hold(struct node *node, const struct node_feed *feed, unsigned tiers,
                              const struct head *head)
{
    const struct feed_copy *copy = feed->copy;
    struct validation validation = { .tiers = tiers };

    if (!copy->saw_each_row)
        return false;
    if (get_local_sums(node, feed, tiers, validation.sum) != OK)
        return false;
    FOR_TIERS (tier, tiers) {
        if (feed->replica.tier[tier].damaged) /* the rows are known to differ from their sum */
            return false;
        if (!digest_sum_equal(&validation.sum[tier],
                              &copy->local[tier])) /* as after a redaction */
            return false;
    }
    memcpy(validation.sum, copy->sums, sizeof validation.sum);
    return validate_verdict(&validation, head) == tiers;
}

static enum status continue_copy(struct node *node, struct node_feed *feed,
                                 struct store_staging *staging, const struct head *head)
{
    struct feed_copy *copy = feed->copy;
    enum status status;

    if (copy->is_hashing)
        return hash_rows(node, copy, staging);
    if ((status = copy_rows(node, feed, staging, head)) != OK ||
        derived_sums_hold(node, feed, staging->tiers, head))
        return status;
    copy->is_hashing = true;
    memset(copy->sums, 0, sizeof copy->sums);
    return AGAIN;
}

enum status feed_copy_slice(struct node *node, struct node_feed *feed,
                            struct store_staging *staging, const struct head *head)
{
    enum status status = feed->copy == NULL ? begin(node, feed, staging) : OK;

    if (status == OK)
        status = continue_copy(node, feed, staging, head);
    return status == OK ? staged_rows_put_sums(node, staging, feed->copy->sums) : status;
}
