/* SPDX-License-Identifier: MPL-2.0 */
/* homes.c - Move HQ's members to the rows of their home chapters. */
#include "daemon/days/homes.h"
#include "daemon/days/counting.h"
#include "daemon/days/ledger.h"
#include "daemon/days/shares.h"
#include "daemon/own/tiers.h"
#include "daemon/records/today.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"

const struct feed_survey *homes_survey(struct node *node, uint32_t feed)
{
    struct feed_survey now = { .basis = feed_basis_of(node, feed, TIER_FEDERATION),
                               .seq = { feeds_mark(node, feed, TIER_FEDERATION)->seq,
                                        feeds_mark(node, feed, TIER_HQ)->seq },
                               .date = today_stamp_date(node) };
    struct feed_survey *kept = &node->surveys->by_feed[feed];
    /* A change of a private field takes no sequence number. */
    const bool is_private =
        feed == node->feeds->own &&
        tiers_of_field(node->tier_config, slice_of_text("expires"), false) == TIER_CHAPTER;
    struct breakdown breakdown;

    if (!is_private && kept->date == now.date && feed_basis_equal(kept->basis, now.basis) &&
        memcmp(kept->seq, now.seq, sizeof now.seq) == 0)
        return kept;
    /* The totals must be available while a damaged row is being repaired. */
    if (counting_by_class(node, feed, &(struct day_terms){ .date = now.date }, &breakdown) !=
        OK)
        now.date = 0;
    now.unlinked_expired = breakdown_sum(&breakdown, HQ_LINK_NONE, now.unlinked).expired;
    now.home_expired = breakdown_sum(&breakdown, HQ_LINK_HOME, now.home).expired;
    *kept = now;
    return kept;
}

/* The labels of a chapter that is offline can claim more members than HQ has left. */
static void claim(const struct node *node, uint32_t feed, const uint32_t home[KINDS],
                  uint32_t expired, struct homes *homes)
{
    const uint32_t hq = feeds_find(node, "hq");

    if (expired > homes->expired_left)
        expired = homes->expired_left;
    homes->expired_left -= expired;
    homes->expired[hq] -= expired;
    homes->expired[feed] += expired;
    for (int kind = 0; kind < KINDS; kind++) {
        const uint32_t count = home[kind] < homes->left[kind] ? home[kind] : homes->left[kind];

        homes->left[kind] -= count;
        homes->moved[hq][kind] -= count;
        homes->moved[feed][kind] += count;
    }
}

void homes_today(struct node *node, struct homes *out)
{
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);
    const struct feed_survey *survey = homes_survey(node, feeds_find(node, "hq"));

    *out = (struct homes){ .expired_left = survey->unlinked_expired };
    memcpy(out->left, survey->unlinked, sizeof out->left);
    for (size_t i = 0; i < count; i++)
        if (counted_as(node, order[i]) == COUNTED_IN_TOTAL) {
            survey = homes_survey(node, order[i]);
            claim(node, order[i], survey->home, survey->home_expired, out);
        }
}

void homes_on_date(struct node *node, const struct day *day, struct homes *out)
{
    const size_t hq = ledger_index_of(day, "hq");
    struct ledger_entry entry;
    enum ledger_slot slot;
    struct slice shares;

    memset(out, 0, sizeof *out);
    if (hq == day->result.count || shares_get(node, &day->result.shares, &shares) != OK ||
        ledger_get_counting(node, day, hq, &entry, &slot) != OK)
        return;
    memcpy(out->left, entry.record.tally.active, sizeof out->left);
    out->expired_left = (uint32_t)breakdown_expired(&entry.record.claimed);
    for (size_t i = 0; i < day->result.count; i++) {
        const uint32_t feed = feeds_find(node, day->tallies[i].code);
        uint32_t home[KINDS];

        if (feed == NO_PEER || ledger_get_counting(node, day, i, &entry, &slot) != OK ||
            !share_apply(shares, day->tallies[i].code, day->result.terms.paid_up,
                         &entry.record.claimed))
            continue;
        claim(node, feed, home,
              breakdown_sum(&entry.record.claimed, HQ_LINK_HOME, home).expired, out);
    }
}
