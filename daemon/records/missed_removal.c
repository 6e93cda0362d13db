/* SPDX-License-Identifier: MPL-2.0 */
/* missed_removal.c - Write the note and the history entry from a copy of the values. */
#include "daemon/records/missed_removal.h"
#include "daemon/records/erased.h"
#include "daemon/records/gone.h"
#include "daemon/records/history_entry.h"
#include "daemon/records/rows.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* Return the sequence number of the merge that has removed the member, or 0.  Either tier of
 * the departure may arrive first, and only a merge has a value in tier hq. */
static uint64_t merged_at(struct node *node, const uint8_t member[ID_SIZE])
{
    const uint32_t own = node->feeds->own;
    uint8_t id[ID_SIZE];
    struct store_row row;

    erased_record_id(RECORD_DEPARTURE, member, id);
    if (rows_get(node, own, TIER_FEDERATION, RECORD_DEPARTURE, id, &row) == OK &&
        mp_map_get(row.value[TIER_FEDERATION], "member").size != 0 &&
        slice_is_text(mp_map_text(row.value[TIER_FEDERATION], "chapter"), node->self->code))
        return row.seq[TIER_FEDERATION];
    return rows_get(node, own, TIER_HQ, RECORD_DEPARTURE, id, &row) == OK &&
                   row.value[TIER_HQ].size > 1
               ? row.seq[TIER_HQ]
               : 0;
}

enum status missed_removal_note(struct node *node, const struct change *row)
{
    struct history_entry removal = { .who = slice_of_text(HISTORY_BY_RECOVERY),
                                     .op = slice_of_text("remove") };
    uint8_t copies[TIERS_ALL][RECORD_SIZE_MAX];
    struct slice *values = removal.before;
    enum status status;

    if (row->type != RECORD_MEMBER)
        return OK;
    if ((status = store_get_values(&node->turn->txn, row, values)) != OK)
        return status;
    const uint64_t merge_seq = merged_at(node, row->id);

    if (merge_seq == 0 || value_is_removal(values[TIER_FEDERATION]))
        return gone_note(node, row->id, values, false);
    /* The first write invalidates what points into the store. */
    for (int tier = 0; tier < TIERS_ALL; tier++) {
        if (values[tier].size > RECORD_SIZE_MAX)
            return STORE_DAMAGED;
        if (values[tier].size != 0)
            values[tier].data = memcpy(copies[tier], values[tier].data, values[tier].size);
    }
    memcpy(removal.id, row->id, ID_SIZE);
    removal.seq = merge_seq + 1;
    status = gone_note(node, row->id, values, false);
    return status == OK ? history_entry_append(node, &removal) : status;
}
