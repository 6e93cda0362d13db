/* SPDX-License-Identifier: MPL-2.0 */
/* publish.c - Write tallies and count dates as records of this node's feed. */
#include "daemon/days/publish.h"
#include "daemon/io/store.h"
#include "daemon/own/batch.h"
#include "daemon/own/write.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/day.h"

enum status publish_make_room(struct node *node, size_t records, size_t bytes)
{
    const struct roster_node *place = roster_find(node, node->self->code);
    enum status status = batch_seal(node);

    if (turn_read(node) == NULL)
        return node->turn->error;
    for (int tier = 0; tier < TIERS_PUBLISHED && status == OK && place != NULL; tier++) {
        const struct roster_entry *entry = &place->entry;
        const uint64_t more =
            (tier == TIER_FEDERATION ? bytes : records) + 64 * records; /* R13.7 */
        struct digest_sum sum;

        status = store_get_sum(&node->turn->txn, feeds_own(node)->stored.tier[tier].generation,
                               (enum tier)tier, &sum);
        if (status == OK &&
            ((entry->records_max != 0 && sum.count + records > entry->records_max) ||
             (entry->bytes_max != 0 && sum.bytes + more > entry->bytes_max)))
            status = TOO_LARGE;
    }
    return status;
}

enum status publish_put(struct node *node, enum record_type type, const char *code,
                        int32_t date, struct slice value)
{
    return publish_put_tiers(node, type, code, date, value, SLICE_NONE);
}

enum status publish_put_tiers(struct node *node, enum record_type type, const char *code,
                              int32_t date, struct slice value, struct slice for_hq)
{
    static const uint8_t empty_map[] = { 0x80 };
    struct change change = {
        .type = type,
        .value = { value, for_hq.size != 0 ? for_hq : slice_of(empty_map, sizeof empty_map) }
    };
    enum status status;

    day_id_of(node->self->federation, type, node->self->code, code, date, change.id);
    if ((status = batch_open(node)) != OK || (status = write_load(node, change.id)) != OK)
        return status;
    return write_put(node, &change);
}
