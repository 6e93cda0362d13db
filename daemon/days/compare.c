/* SPDX-License-Identifier: MPL-2.0 */
/* compare.c - Count a feed from its census, and check a tally against the unchanged rows. */
#include "daemon/days/compare.h"
#include "daemon/core/census.h"
#include "daemon/days/counting.h"
#include "daemon/io/store.h"
#include "daemon/members/maps.h"
#include "daemon/members/review_counts.h"
#include "daemon/records/census.h"
#include "daemon/records/member_scan.h"
#include "daemon/sync/list_reports.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/bug.h"
#include "proto/members/tally.h"

#include <sodium.h>
#include <string.h>

/* If more rows than this have changed since the tally, comparing is not worth a turn's time. */
#define CHANGED_ROWS_MAX DELTA_ONE_TURN_MAX

static enum status add_counter(void *context, const uint8_t key[CENSUS_KEY_SIZE],
                               uint64_t count)
{
    struct tally_record *record = context;
    struct census_group group;

    census_group_of(key, &group);
    const struct member_facts facts = { .kind = group.kind,
                                        .status = group.status,
                                        .country = { group.country[0], group.country[1] } };

    figures_add(&record->figures, &facts, (int64_t)count);
    if (group.linked)
        figures_add(&record->linked, &facts, (int64_t)count);
    return OK;
}

static enum status read_census(struct node *node, uint32_t generation, struct tally_record *out)
{
    static const uint8_t dimension = CENSUS_COUNTRY;
    enum status status;

    if (turn_read(node) == NULL)
        return node->turn->error;
    if (generation == 0)
        return OK;
    if ((status = turn_check(node, census_flush(node))) != OK)
        return status;
    return store_census_scan(&node->turn->txn, generation, &dimension, 1, add_counter, out);
}

enum status compare_count(struct node *node, uint32_t feed, int32_t date,
                          struct tally_record *out)
{
    const struct store_feed *stored = &node->feeds->list[feed]->stored;
    const struct feed_mark *mark = feeds_mark(node, feed, TIER_FEDERATION);

    memset(out, 0, sizeof *out);
    memcpy(out->tally.federation, node->self->federation, HASH_SIZE);
    memcpy(out->tally.code, stored->origin, CODE_SIZE);
    out->tally.date = date;
    out->tally.epoch = mark->epoch;
    out->tally.seq = mark->seq;
    memcpy(out->tally.head, mark->hash, HASH_SIZE);
    randombytes_buf(out->salt, SALT_SIZE);
    out->open_question = feed == node->feeds->own && maps_have_question(node);
    out->in_review = feed == node->feeds->own ? review_counts_get(node).counted : 0;
    out->private_dates = feed == node->feeds->own && counting_has_private_dates(node);
    out->stale_list = list_reports_stale_on(node, feed, date, &out->list_read_s);
    return read_census(node, stored->tier[TIER_FEDERATION].generation, out);
}

/* Subtract the members that changed after `seq` from the figures.  Returns TOO_LARGE if there
 * are too many. */
static enum status leave_unchanged(struct node *node, uint32_t generation, uint64_t seq,
                                   struct figures *figures, struct comparison *out)
{
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_of(&node->turn->txn, generation, TIERS_FEDERATION);
    struct member_facts facts;

    member_scan_limit(&scan, &seq, UINT64_MAX, CHANGED_ROWS_MAX);
    scan.looks_ahead = true;
    while (member_scan_next(&scan)) {
        out->changed++;
        out->removed += value_is_removal(scan.row.value[TIER_FEDERATION]);
        member_facts_of(scan.row.value[TIER_FEDERATION], &facts);
        if (!BUG(LATER_ROWS_COMPARED))
            figures_add(figures, &facts, -1);
    }
    return scan.status == AGAIN ? TOO_LARGE : member_scan_result(&scan);
}

/* Check that the tally includes every unchanged member, and at most `changed` others. */
static bool fits(const struct figures *unchanged, const struct figures *tally, uint64_t changed)
{
    uint64_t others = 0;

    for (int kind = 0; kind < KINDS; kind++) {
        for (int status = 0; status < STATUSES; status++) {
            if (unchanged->by_status[kind][status] > tally->by_status[kind][status])
                return false;
            others += tally->by_status[kind][status] - unchanged->by_status[kind][status];
        }
        for (size_t i = 0; i < COUNTRIES; i++)
            if (unchanged->by_country[i][kind] > tally->by_country[i][kind])
                return false;
    }
    return others <= changed;
}

enum status compare_tally(struct node *node, uint32_t feed, const struct tally_record *record,
                          struct comparison *out)
{
    const struct node_feed *held = node->feeds->list[feed];
    const struct feed_mark *mark = feeds_mark(node, feed, TIER_FEDERATION);
    const uint32_t generation = held->stored.tier[TIER_FEDERATION].generation;
    const struct tally *tally = &record->tally;
    struct tally_record unchanged = { .waiting = 0 };
    enum status status;

    *out = (struct comparison){ .verdict = VERDICT_NOT_HELD };
    if (generation == 0 || mark->epoch != tally->epoch || mark->seq < tally->seq ||
        held->replica.tier[TIER_FEDERATION].damaged ||
        (mark->horizon > tally->seq && !BUG(COMPARED_BEYOND_HORIZON)))
        return OK;
    if ((status = read_census(node, generation, &unchanged)) != OK ||
        (status = leave_unchanged(node, generation, tally->seq, &unchanged.figures, out)) != OK)
        return status == TOO_LARGE ? OK : status;
    if (!fits(&unchanged.figures, &record->figures, out->changed))
        out->verdict = VERDICT_DIFFERENT;
    else
        out->verdict = out->changed == 0 ? VERDICT_SAME : VERDICT_CHANGED;
    return OK;
}
