/* SPDX-License-Identifier: MPL-2.0 */
/* expired.c - Read one feed's rows in a single turn, so that the number fits its census. */
#include "daemon/days/expired.h"
#include "daemon/io/store.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

static bool has_expired(const struct change *change, int32_t date)
{
    struct member_facts facts;
    struct slice text;
    int32_t expires;

    if (change->type != RECORD_MEMBER || !(change->tiers & TIERS_FEDERATION))
        return false;
    member_facts_of(change->value[TIER_FEDERATION], &facts);
    if (facts.kind == KIND_NONE || facts.status != MEMBER_ACTIVE)
        return false;
    FOR_TIERS (tier, change->tiers)
        if (mp_map_get_text(change->value[tier], "expires", &text))
            return date_parse(text, &expires) && expires < date;
    return false;
}

enum status expired_count(struct node *node, uint32_t feed, int32_t date, uint64_t *work,
                          uint64_t *out_count)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation =
        node->feeds->list[feed]->stored.tier[TIER_FEDERATION].generation;
    struct change change;
    uint64_t count = 0;
    enum status status = generation == 0 ? NOT_FOUND
                                         : store_cursor_open(&node->turn->txn, generation,
                                                             TIERS_BOTH, 0, &cursor);

    while (status == OK && (status = store_cursor_next(&cursor, &change)) == OK) {
        count += has_expired(&change, date);
        ++*work;
    }
    if (status != NOT_FOUND)
        return status;
    *out_count = count;
    return OK;
}
