/* SPDX-License-Identifier: MPL-2.0 */
/* presumption.c - Look for a departure or an open transfer before presuming an erasure. */
#include "daemon/records/presumption.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/transfer.h"

#include <stdlib.h>
#include <string.h>

static enum status read_transfers(struct node *node, uint32_t generation,
                                  struct presumption *presumption)
{
    struct change record = { .type = RECORD_TRANSFER, .tiers = TIERS_FEDERATION };
    uint8_t id[ID_SIZE] = { 0 };
    size_t capacity = 1;

    while (erased_next_id(node, generation, RECORD_TRANSFER, id))
        capacity++;
    if ((presumption->in_transit = calloc(capacity, ID_SIZE)) == NULL)
        return NO_MEMORY;
    while (presumption->count < capacity &&
           erased_next_id(node, generation, RECORD_TRANSFER, record.id)) {
        struct transfer transfer;
        struct store_row row;
        const enum status status = store_get_row(&node->turn->txn, generation, record.id, &row);

        if (status != OK)
            return status;
        record.value[TIER_FEDERATION] = row.value[TIER_FEDERATION];
        if (transfer_read(&record, node->self->code, &transfer) &&
            transfer.state == TRANSFER_RELEASED)
            memcpy(presumption->in_transit[presumption->count++], transfer.member, ID_SIZE);
    }
    qsort(presumption->in_transit, presumption->count, ID_SIZE, uuid_compare);
    return OK;
}

/* An erasure takes the key `member` out of the departure. */
static bool has_departed(struct node *node, uint32_t generation, const uint8_t member[ID_SIZE])
{
    uint8_t id[ID_SIZE];
    struct store_row row;

    erased_record_id(RECORD_DEPARTURE, member, id);
    return store_get_row(&node->turn->txn, generation, id, &row) == OK &&
           mp_map_get(row.value[TIER_FEDERATION], "member").size != 0;
}

enum status presumption_apply(struct node *node, struct presumption *presumption,
                              const struct change *row)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    enum status status;

    if (row->type != RECORD_MEMBER)
        return OK;
    if (presumption->in_transit == NULL &&
        (status = read_transfers(node, generation, presumption)) != OK)
        return status;
    if (has_departed(node, generation, row->id) ||
        bsearch(row->id, presumption->in_transit, presumption->count, ID_SIZE, uuid_compare) !=
            NULL)
        return store_delete_private(&node->turn->txn, row->id);
    return erased_presume(node, row);
}

void presumption_done(struct presumption *presumption)
{
    free(presumption->in_transit);
}
