/* SPDX-License-Identifier: MPL-2.0 */
/* staged_rows.c - Store a row in a staged generation, and keep its census. */
#include "daemon/sync/staged_rows.h"
#include "daemon/core/census.h"
#include "daemon/core/validate.h"
#include "daemon/records/apply.h"
#include "daemon/records/census.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

#define ASCENDING_IDS_MIN 8

/* Updated members come in no order of their ids. Once the index is too large to rewrite in each
 * turn, each of them would cost a page. */
static bool is_scattered(const struct node *node, const struct store_staging *staging,
                         struct id_order *order, const uint8_t id[ID_SIZE])
{
    if (memcmp(id, order->last, ID_SIZE) < 0)
        order->doubts = ASCENDING_IDS_MIN;
    else if (order->doubts > 0)
        order->doubts--;
    memcpy(order->last, id, ID_SIZE);
    return order->doubts > 0 && staging->rows > node->self->config.delta_one_turn_max &&
           (staging->since == 0 || staging->head.size != 0);
}

/* R12.11 */
enum status staged_rows_put(struct node *node, struct store_staging *staging,
                            struct leaves *leaves, struct id_order *order,
                            const struct change *change)
{
    struct census_delta deltas[CENSUS_DELTAS_MAX];
    struct row_version old;
    struct change gone = { 0 };
    size_t count = 0;
    enum status status =
        apply_get_version(&node->turn->txn, staging->generation, change->id, &old);

    if (status != OK)
        return status;
    FOR_TIERS (tier, staging->tiers) {
        if (old.tiers & (1u << tier)) {
            if (old.seq[tier] >= change->seq)
                return EXISTS;
            gone.type = old.type;
            gone.seq = old.seq[tier];
            gone.tiers = 1u << tier;
            memcpy(gone.id, change->id, ID_SIZE);
            if (tier == TIER_HQ)
                memcpy(gone.salt, old.salt, SALT_SIZE);
            gone.value[tier] = old.value[tier];
            leaves_add(leaves, (enum tier)tier, &gone, -1);
        }
    }
    if (old.tiers == 0)
        staging->rows++;
    if (staging->tiers & TIERS_FEDERATION)
        count = census_deltas(old.type == RECORD_MEMBER && (old.tiers & TIERS_FEDERATION)
                                  ? old.value[TIER_FEDERATION]
                                  : SLICE_NONE,
                              change->type == RECORD_MEMBER ? change->value[TIER_FEDERATION]
                                                            : SLICE_NONE,
                              deltas);
    status = is_scattered(node, staging, order, change->id)
                 ? store_put_unsorted_row(&node->turn->txn, staging->generation, change)
                 : store_put_row(&node->turn->txn, staging->generation, change);
    for (size_t i = 0; i < count && status == OK; i++)
        status = census_add(node, staging->generation, &deltas[i]);
    return status;
}

void staged_rows_count(struct leaves *leaves, const struct change *change, int sign)
{
    FOR_TIERS (tier, change->tiers)
        leaves_add(leaves, (enum tier)tier, change, sign);
}

enum status staged_rows_get_sums(struct node *node, const struct store_staging *staging,
                                 struct digest_sum sums[TIERS_PUBLISHED])
{
    enum status status = OK;

    for (int tier = 0; tier < TIERS_PUBLISHED && status == OK; tier++)
        if (staging->tiers & (1u << tier))
            status = store_get_sum(&node->turn->txn, staging->generation, (enum tier)tier,
                                   &sums[tier]);
    return status;
}

enum status staged_rows_put_sums(struct node *node, const struct store_staging *staging,
                                 const struct digest_sum sums[TIERS_PUBLISHED])
{
    enum status status = OK;

    for (int tier = 0; tier < TIERS_PUBLISHED && status == OK; tier++)
        if (staging->tiers & (1u << tier))
            status = store_put_sum(&node->turn->txn, staging->generation, (enum tier)tier,
                                   &sums[tier]);
    return status;
}
