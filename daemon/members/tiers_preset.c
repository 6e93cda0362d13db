/* SPDX-License-Identifier: MPL-2.0 */
/* tiers_preset.c - Store and publish the preset, and find the chapters that have it. */
#include "daemon/members/tiers_preset.h"
#include "daemon/members/retier.h"
#include "daemon/own/tiers.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/day_start.h"
#include "daemon/trust/counted.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

bool tiers_preset_is_published(struct node *node, uint32_t feed)
{
    uint8_t id[ID_SIZE] = { 0 };
    struct change record;
    struct slice preset;

    typed_records_mark_id(RECORD_PRIVACY, id);
    return typed_records_get(node, feed, RECORD_PRIVACY, id, &record) &&
           mp_map_get_text(record.value[TIER_FEDERATION], "preset", &preset) &&
           slice_is_text(preset, TIERS_PRESET_MINIMAL);
}

/* A full feed must not prevent the preset.  The record then follows with a later change. */
static enum status publish(struct node *node)
{
    const bool minimal = node->tier_config->minimal;
    uint8_t id[ID_SIZE] = { 0 };
    uint8_t bytes[32];
    struct mp_writer writer;
    enum status status;

    if (minimal == tiers_preset_is_published(node, node->feeds->own))
        return OK;
    typed_records_mark_id(RECORD_PRIVACY, id);
    if (!minimal)
        return typed_records_remove(node, RECORD_PRIVACY, id);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_key_text(&writer, "preset", TIERS_PRESET_MINIMAL);
    status = typed_records_put(node, RECORD_PRIVACY, id, mp_writer_bytes(&writer), SLICE_NONE);
    return status == TOO_LARGE ? OK : status;
}

static enum status apply(struct node *node, bool minimal)
{
    struct tier_config *tier_config = node->tier_config;
    enum status status;

    if (turn_write(node) == NULL)
        return node->turn->error;
    status = store_put_meta_uint(&node->turn->txn, META_TIERS_MINIMAL, minimal);
    if (turn_check(node, status) != OK)
        return status;
    tier_config->narrows |= minimal && !tier_config->minimal;
    tier_config->minimal = minimal;
    return retier_begin(node);
}

enum status tiers_preset_set(struct node *node, bool minimal)
{
    const enum status status = apply(node, minimal);

    return status == OK ? turn_check(node, publish(node)) : status;
}

/* R26.3 */
static enum status recall(struct node *node)
{
    if (node->tier_config->minimal || !tiers_preset_is_published(node, node->feeds->own))
        return OK;
    log_event(LOG_NOTICE, "event=tiers_preset_recalled preset=" TIERS_PRESET_MINIMAL);
    return apply(node, true);
}

/* The record is missing after a join.  It can also come back late, as surplus. */
void tiers_preset_turn(struct node *node)
{
    const uint64_t seq = feeds_own_mark(node)->seq;
    const char *error;
    const char *remedy;

    if (seq == node->tier_config->preset_checked || node->turn->failed)
        return;
    if (node->tier_config->minimal != tiers_preset_is_published(node, node->feeds->own) &&
        (signing_ready(node, &error, &remedy) != OK || day_start_holds(node) ||
         recall(node) != OK || turn_check(node, publish(node)) != OK))
        return;
    node->tier_config->preset_checked = seq;
}

void tiers_preset_write_chapters(struct node *node, uint32_t only, bool in_list,
                                 struct mp_writer *writer)
{
    uint32_t order[ORIGINS_MAX];
    const size_t feeds = feeds_order(node, order);
    size_t count = 0;

    for (size_t i = 0; i < feeds; i++) {
        const struct node_feed *feed = node->feeds->list[order[i]];
        const enum counted_as as = counted_as(node, order[i]);
        const bool included = as == COUNTED_IN_TOTAL || (in_list && as == COUNTED_AS_GROUP);

        if ((only == NO_PEER ? included : only == order[i]) &&
            !(in_list && (feed->replica.own || node->self->is_hq)) &&
            tiers_preset_is_published(node, order[i]))
            order[count++] = order[i];
    }
    if (count == 0)
        return;
    mp_write_text(writer, "withholding");
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_text(writer, node->feeds->list[order[i]]->replica.feed.origin);
}
