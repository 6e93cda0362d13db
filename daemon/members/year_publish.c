/* SPDX-License-Identifier: MPL-2.0 */
/* year_publish.c - Put the settings into this node's feed (R26.5). */
#include "daemon/members/year_publish.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/day_start.h"
#include "daemon/records/restored.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

enum status year_publish(struct node *node, struct year_settings own)
{
    uint8_t id[ID_SIZE] = { 0 };
    uint8_t bytes[128];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    year_write(&writer, year_marked(node, own));
    typed_records_mark_id(RECORD_SETTINGS, id);
    const enum status status =
        typed_records_put(node, RECORD_SETTINGS, id, mp_writer_bytes(&writer), SLICE_NONE);

    if (status != OK)
        return status;
    return turn_write(node) == NULL
               ? node->turn->error
               : turn_check(node, store_delete_meta(&node->turn->txn, META_CARRIED_GRACE));
}

void year_publish_turn(struct node *node)
{
    struct year_settings own;
    const char *error;
    const char *remedy;

    /* After a recovery, a peer may still send back newer settings. */
    if (year_is_unpublished(node, &own) && !restored_lacks_changes(node) &&
        signing_ready(node, &error, &remedy) == OK && !day_start_holds(node) &&
        year_publish(node, own) == OK)
        log_event(LOG_NOTICE, "event=year_published");
}
