/* SPDX-License-Identifier: MPL-2.0 */
/* homes.c - Move HQ's members to the rows of their home chapters. */
#include "daemon/days/homes.h"
#include "daemon/core/freshness.h"
#include "daemon/days/counting.h"
#include "daemon/days/ledger.h"
#include "daemon/days/shares.h"
#include "daemon/records/today.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/application.h"

struct surveying {
    const struct node *node;
    struct feed_survey *survey;
    struct headcount *by_home; /* NULL unless the records have a home */
};

static void add_head(struct headcount *count, const struct counted_member *member)
{
    count->active[member->kind - 1]++;
    count->expired += member->expired;
}

static enum status survey_member(void *context, const struct counted_member *member)
{
    const struct surveying *surveying = context;
    char home[CODE_SIZE];

    if (member->counts)
        add_head(&surveying->survey->unlinked, member);
    else if (member->link == HQ_LINK_HOME)
        add_head(&surveying->survey->labeled, member);
    if (surveying->by_home == NULL ||
        !slice_copy_text(mp_map_text(member->values[TIER_HQ], HOME_FIELD), home, sizeof home))
        return OK;
    const uint32_t feed = feeds_find(surveying->node, home);

    if (feed != NO_PEER && application_takes_part(member->values))
        add_head(&surveying->by_home[feed], member);
    return OK;
}

const struct feed_survey *homes_survey(struct node *node, uint32_t feed)
{
    struct feed_survey now = { .basis = feed_basis_of(node, feed, TIER_FEDERATION),
                               .seq = { feeds_mark(node, feed, TIER_FEDERATION)->seq,
                                        feeds_mark(node, feed, TIER_HQ)->seq },
                               .date = today_stamp_date(node) };
    struct feed_survey *kept = &node->surveys->by_feed[feed];
    /* A change of a private field takes no sequence number. */
    const bool is_private = feed == node->feeds->own && counting_has_private_dates(node);
    const struct counting counting = { .feed = feed, .date = now.date };
    struct surveying surveying = { .node = node, .survey = &now };

    if (!is_private && kept->date == now.date && feed_basis_equal(kept->basis, now.basis) &&
        memcmp(kept->seq, now.seq, sizeof now.seq) == 0)
        return kept;
    if (node->self->is_hq && feed == node->feeds->own) {
        surveying.by_home = node->surveys->by_home;
        memset(surveying.by_home, 0, sizeof node->surveys->by_home);
    }
    if (counting_walk(node, &counting, survey_member, &surveying) != OK)
        now.date = 0;
    *kept = now;
    return kept;
}

static uint32_t take(uint32_t wanted, uint32_t *left)
{
    const uint32_t taken = wanted < *left ? wanted : *left;

    *left -= taken;
    return taken;
}

/* Show members in a feed's row, but no more than `*left`, which shrinks. */
static void claim(uint32_t feed, struct headcount wanted, struct headcount *left,
                  struct homes *homes)
{
    homes->expired[feed] += take(wanted.expired, &left->expired);
    for (int kind = 0; kind < KINDS; kind++)
        homes->moved[feed][kind] += take(wanted.active[kind], &left->active[kind]);
}

/* Take the members whom the chapters have claimed out of HQ's row, which has `all`. */
static void leave_hq(const struct node *node, struct headcount all, struct homes *homes)
{
    const uint32_t hq = feeds_find(node, "hq");

    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++) {
        if (feed == hq)
            continue;
        homes->expired[hq] -= take((uint32_t)homes->expired[feed], &all.expired);
        for (int kind = 0; kind < KINDS; kind++)
            homes->moved[hq][kind] -=
                take((uint32_t)homes->moved[feed][kind], &all.active[kind]);
    }
}

static void claim_by_records(struct node *node, struct headcount all, struct homes *homes)
{
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++)
        if (feed != node->feeds->own && counted_as(node, feed) == COUNTED_IN_TOTAL)
            claim(feed, node->surveys->by_home[feed], &all, homes);
}

static bool is_current(const struct node *node, uint32_t feed)
{
    return feed == node->feeds->own ||
           freshness_state(&node->feeds->list[feed]->replica, &node->feeds->hq_beats, false,
                           turn_now(node)) == STATE_CURRENT;
}

/* The labels of a chapter that is offline can claim members who have lapsed since.  Such a
 * chapter gets at most what the current ones leave, and takes nothing from any other. */
static void claim_by_labels(struct node *node, struct headcount all, struct homes *homes)
{
    const size_t count = node->feeds->replica.feed_count;
    struct headcount unclaimed = all;

    for (uint32_t feed = 0; feed < count; feed++) {
        struct headcount limit = all;

        if (counted_as(node, feed) != COUNTED_IN_TOTAL || !is_current(node, feed))
            continue;
        claim(feed, homes_survey(node, feed)->labeled, &limit, homes);
        for (int kind = 0; kind < KINDS; kind++)
            (void)take((uint32_t)homes->moved[feed][kind], &unclaimed.active[kind]);
    }
    for (uint32_t feed = 0; feed < count; feed++) {
        struct headcount limit = unclaimed;

        if (counted_as(node, feed) == COUNTED_IN_TOTAL && !is_current(node, feed))
            claim(feed, homes_survey(node, feed)->labeled, &limit, homes);
    }
}

void homes_today(struct node *node, struct homes *out)
{
    const struct headcount all = homes_survey(node, feeds_find(node, "hq"))->unlinked;

    memset(out, 0, sizeof *out);
    if (node->self->is_hq)
        claim_by_records(node, all, out);
    else
        claim_by_labels(node, all, out);
    leave_hq(node, all, out);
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
    struct headcount all = { .expired = (uint32_t)breakdown_expired(&entry.record.claimed) };

    memcpy(all.active, entry.record.tally.active, sizeof all.active);
    struct headcount left = all;

    for (size_t i = 0; i < day->result.count; i++) {
        const uint32_t feed = feeds_find(node, day->tallies[i].code);
        struct headcount share;

        if (feed == NO_PEER || ledger_get_counting(node, day, i, &entry, &slot) != OK ||
            !share_apply(shares, day->tallies[i].code, day->result.terms.paid_up,
                         &entry.record.claimed))
            continue;
        share.expired =
            breakdown_sum(&entry.record.claimed, HQ_LINK_HOME, share.active).expired;
        claim(feed, share, &left, out);
    }
    leave_hq(node, all, out);
}
