/* SPDX-License-Identifier: MPL-2.0 */
/* member_scan.c - Move a row cursor from member to member, within a budget. */
#include "daemon/records/member_scan.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/turn.h"

struct member_scan member_scan_of(struct store_txn *txn, uint32_t generation, unsigned tiers)
{
    return (struct member_scan){ .status = generation == 0 ? NOT_FOUND : OK,
                                 .rows_left = SIZE_MAX,
                                 .last = UINT64_MAX,
                                 .txn = txn,
                                 .generation = generation,
                                 .tiers = tiers };
}

struct member_scan member_scan_own(struct node *node, unsigned tiers)
{
    return member_scan_of(&node->turn->txn,
                          feeds_own(node)->stored.tier[TIER_FEDERATION].generation, tiers);
}

struct member_scan member_scan_feed(struct node *node, uint32_t feed)
{
    const struct store_feed_tier *tiers = node->feeds->list[feed]->stored.tier;
    struct member_scan scan =
        member_scan_of(&node->turn->txn, tiers[TIER_FEDERATION].generation, TIERS_BOTH);

    scan.hq_generation = tiers[TIER_HQ].generation;
    return scan;
}

void member_scan_limit(struct member_scan *scan, uint64_t *position, uint64_t last,
                       size_t rows_max)
{
    scan->position = position;
    scan->last = last;
    scan->rows_left = rows_max;
}

static enum status next_row(struct member_scan *scan)
{
    struct store_row row;
    enum status status;

    if (scan->rows_left == 0 && !scan->looks_ahead)
        return AGAIN;
    if ((status = store_cursor_next(&scan->cursor, &scan->row)) != OK)
        return status;
    if (scan->row.seq > scan->last)
        return NOT_FOUND;
    if (scan->rows_left == 0)
        return AGAIN;
    if (scan->hq_generation != 0 && !(scan->row.tiers & TIERS_HQ) &&
        !value_is_removal(scan->row.value[TIER_FEDERATION])) {
        status = store_get_row(scan->txn, scan->hq_generation, scan->row.id, &row);
        if (status != OK && status != NOT_FOUND)
            return status;
        if (status == OK && (row.tiers & TIERS_HQ)) {
            scan->row.tiers |= TIERS_HQ;
            scan->row.value[TIER_HQ] = row.value[TIER_HQ];
        }
    }
    scan->rows_left--;
    if (scan->position != NULL)
        *scan->position = scan->row.seq;
    return OK;
}

bool member_scan_next(struct member_scan *scan)
{
    if (scan->status == OK && scan->cursor.handle == NULL)
        scan->status =
            store_cursor_open(scan->txn, scan->generation, scan->tiers,
                              scan->position != NULL ? *scan->position : 0, &scan->cursor);
    while (scan->status == OK && (scan->status = next_row(scan)) == OK)
        if (scan->row.type == RECORD_MEMBER)
            return true;
    return false;
}

enum status member_scan_result(const struct member_scan *scan)
{
    if (scan->status == NOT_FOUND)
        return OK;
    return scan->status == OK ? AGAIN : scan->status;
}

void member_scan_close(struct member_scan *scan)
{
    store_cursor_close(&scan->cursor);
}
