/* SPDX-License-Identifier: MPL-2.0 */
/* resume.c - Decide which staged rows a fetch request continues, and set others aside. */
#include "daemon/sync/resume.h"
#include "daemon/sync/answer.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"

#include <string.h>

/* Only the federation tier can be fetched from several peers. */
#define ASIDE (TIERS_FEDERATION | STAGING_ASIDE)

static bool find(struct node *node, const char *origin, unsigned tiers,
                 struct store_staging *out_staging)
{
    struct store_txn *txn = turn_read(node);

    return txn != NULL && store_get_staging(txn, origin, tiers, out_staging) == OK;
}

static bool is_from(const struct store_staging *staging, const uint8_t key[KEY_SIZE])
{
    return memcmp(staging->peer, key, KEY_SIZE) == 0;
}

static bool is_trusted(struct node *node, const struct store_staging *staging)
{
    const struct roster_node *peer = roster_find_key(node, staging->peer);

    return peer != NULL && (strcmp(peer->entry.code, "hq") == 0 ||
                            strcmp(peer->entry.code, staging->origin) == 0);
}

/* Check whether the staged rows begin an answer that serves this request. */
static bool fits(const struct store_staging *staging, const struct wire_want *want)
{
    if (staging->head.size != 0 || staging->reached == 0)
        return false;
    if (want->since == 0)
        return staging->since == 0;
    /* The responder may have answered with a snapshot, or with a delta into the next epoch. */
    if (staging->since == 0)
        return staging->epoch > want->epoch ||
               (staging->epoch == want->epoch && staging->base > want->since);
    return (staging->epoch == want->epoch || staging->epoch == want->epoch + 1) &&
           staging->since <= want->since;
}

static enum status put_as(struct node *node, struct store_staging *staging, unsigned tiers)
{
    staging->tiers = tiers;
    return store_put_staging(&node->turn->txn, staging);
}

/* Bring back the peer's own rows if they were set aside, and set another peer's aside. There is
 * one place for them, so the rows of a third peer are dropped. */
static enum status swap_aside(struct node *node, const uint8_t key[KEY_SIZE], bool apart,
                              const char *origin)
{
    struct store_staging present, aside;
    const bool has_present = find(node, origin, TIERS_FEDERATION, &present);
    const bool has_aside = find(node, origin, ASIDE, &aside);
    const bool returns = has_aside && is_from(&aside, key);
    enum status status;

    if (has_present && is_from(&present, key))
        return OK;
    if (!returns && (!apart || !has_present))
        return OK;
    if (!returns && has_aside && (status = answer_drop_staging(node, &aside)) != OK)
        return status;
    if (turn_write(node) == NULL)
        return node->turn->error;
    status = returns ? put_as(node, &aside, TIERS_FEDERATION)
                     : store_delete_staging(&node->turn->txn, origin, TIERS_FEDERATION);
    if (status == OK)
        status = has_present ? put_as(node, &present, ASIDE)
                             : store_delete_staging(&node->turn->txn, origin, ASIDE);
    return turn_check(node, status);
}

enum status resume_want(struct node *node, const uint8_t key[KEY_SIZE], bool apart,
                        struct wire_want *want)
{
    struct store_staging staging;
    enum status status;

    if (want->tiers == TIERS_FEDERATION &&
        (status = swap_aside(node, key, apart, want->origin)) != OK)
        return status;
    if (!find(node, want->origin, want->tiers, &staging))
        return OK;
    if (!fits(&staging, want) || BUG(CUT_STARTS_OVER) ||
        !(is_from(&staging, key) || (!apart && is_trusted(node, &staging))))
        return answer_drop_staging(node, &staging);
    want->epoch = staging.epoch;
    want->since = staging.reached;
    memset(want->hash, 0, sizeof want->hash);
    return OK;
}

enum status resume_drop_aside(struct node *node, const char *origin)
{
    struct store_staging aside;

    return find(node, origin, ASIDE, &aside) ? answer_drop_staging(node, &aside) : OK;
}
