/* SPDX-License-Identifier: MPL-2.0 */
/* history_entry.c - Encode a history entry, and store it with the present time. */
#include "daemon/records/history_entry.h"
#include "daemon/records/expiry.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum status history_entry_append(struct node *node, const struct history_entry *entry)
{
    uint8_t bytes[HISTORY_ENTRY_SIZE_MAX];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 4 + TIERS_ALL);
    mp_write_str(&writer, entry->who);
    mp_write_str(&writer, entry->op);
    mp_write_bin(&writer, entry->id, ID_SIZE);
    mp_write_uint(&writer, entry->seq);
    for (int tier = 0; tier < TIERS_ALL; tier++)
        if (entry->before[tier].size != 0)
            mp_write_raw(&writer, entry->before[tier]);
        else
            mp_write_nil(&writer);
    if (writer.status != OK)
        return writer.status;
    return store_append_history(&node->turn->txn, expiry_stamp_s(node),
                                mp_writer_bytes(&writer));
}
