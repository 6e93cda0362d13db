/* SPDX-License-Identifier: MPL-2.0 */
/* cause_own.c - Diagnose this node's own directory, disk, connections and clock. */
#include "daemon/control/diagnosis/cause_own.h"
#include "daemon/control/diagnosis/at_hq.h"
#include "daemon/control/diagnosis/fetch_report.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/diagnosis/too_old.h"
#include "daemon/io/clock.h"
#include "daemon/recovery/epoch.h"
#include "daemon/recovery/reissue.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/full.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/words.h"

#include <string.h>

#define WALL_2024_S 1704067200 /* an earlier time means that the clock was never set */

/* --- disk --------------------------------------------------------------------------------- */

bool by_full_disk(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;
    const enum full_cause cause = full_worst_cause(node);
    const char *effect = full_effect(node);
    char span[SPAN_SIZE];

    if (effect == NULL && node->turn->damage.is_local) {
        finding_remedy(out, "%s", full_remedy(FULL_DAMAGED));
        return finding_is(out, CAUSE_FULL_DISK,
                          "%s. Whatever needs that part is refused or waits.",
                          full_text(FULL_DAMAGED));
    }
    if (effect == NULL)
        return false;
    if (cause == FULL_DELETED) {
        finding_remedy(out, "%s", full_remedy(cause));
        return finding_is(out, CAUSE_FULL_DISK, "%s. %s.", full_text(cause), effect);
    }
    finding_remedy(out, "df -h %s   (%s)", node->self->dir, full_remedy(cause));
    return finding_is(out, CAUSE_FULL_DISK, "%s. %s (last failure %s ago).", full_text(cause),
                      effect,
                      finding_span(subject->now_ms - node->turn->full_last_failure_ms, span));
}

/* --- clock -------------------------------------------------------------------------------- */

/* Return by how many seconds the timestamp of a feed's latest change is ahead of this node's
 * clock.  Returns 0 if it is within the tolerance or has no timestamp. */
static int64_t ahead_s(struct node *node, const struct node_feed *feed)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct store_txn *txn = turn_read(node);
    const uint64_t seq = feed->replica.feed.tier[TIER_FEDERATION].seq;
    const int64_t now_s = clock_wall_ms() / 1000;
    struct change change;
    uint64_t updated;

    if (txn == NULL || seq == 0 || feed->stored.tier[TIER_FEDERATION].generation == 0 ||
        store_cursor_open(txn, feed->stored.tier[TIER_FEDERATION].generation, TIERS_FEDERATION,
                          seq - 1, &cursor) != OK ||
        store_cursor_next(&cursor, &change) != OK ||
        !mp_map_get_uint(change.value[TIER_FEDERATION], "updated", &updated) ||
        updated > INT64_MAX)
        return 0;
    return (int64_t)updated - now_s > CLOCKS_APART_S ? (int64_t)updated - now_s : 0;
}

/* How the other nodes' clocks compare with this node's clock. */
struct clocks {
    size_t ahead; /* feeds whose latest change is dated in the future */
    size_t agree; /* feeds whose latest change matched this clock on arrival */
    const struct node_feed *first_ahead;
};

static struct clocks hear_clocks(struct node *node)
{
    struct clocks clocks = { 0 };

    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];

        if (feed->replica.own)
            continue;
        if (ahead_s(node, feed) == 0) {
            clocks.agree += feed->clock_agrees;
            continue;
        }
        if (clocks.ahead++ == 0)
            clocks.first_ahead = feed;
    }
    return clocks;
}

/* Trust the majority.  If only one node disagrees, either clock may be wrong. */
static bool mine_is_wrong(const struct clocks *clocks)
{
    return clocks->ahead > 1 && clocks->ahead > clocks->agree;
}

bool by_clock(const struct subject *subject, struct finding *out)
{
    const int64_t ahead = ahead_s(subject->node, subject->feed);
    struct clocks clocks;
    char span[SPAN_SIZE];

    if (ahead == 0)
        return false;
    clocks = hear_clocks(subject->node);
    (void)finding_is(out, CAUSE_CLOCK, "the latest change of %s is dated %s in the future",
                     subject->code, finding_span(ahead * 1000, span));
    if (mine_is_wrong(&clocks)) {
        finding_remedy(
            out, "timedatectl   (check this machine's clock, then run chapterctl explain %s)",
            subject->node->self->code);
        finding_adds(out,
                     ". The same is true of %zu other %s, so this machine's clock is wrong",
                     clocks.ahead - 1, words_plural(clocks.ahead - 1, "node", "nodes"));
    } else if (clocks.agree > clocks.ahead) {
        finding_remedy(
            out, "at %s: timedatectl   (then correct the clock with timedatectl set-ntp true)",
            subject->code);
        finding_adds(out,
                     ". %zu other %s with this machine's clock, so the clock of %s is wrong",
                     clocks.agree, words_plural(clocks.agree, "node agrees", "nodes agree"),
                     subject->code);
    } else {
        finding_remedy(
            out, "at %s: timedatectl   (if that clock is right, check this machine's clock)",
            subject->code);
        finding_adds(out, ". Either its clock or this machine's clock is wrong");
    }
    finding_adds(out, ". No data is lost, but some times are shown incorrectly.");
    return true;
}

bool cause_own_clock(struct node *node, struct finding *out)
{
    const bool never_set = clock_wall_ms() / 1000 < WALL_2024_S;
    const struct clocks clocks = hear_clocks(node);
    char span[SPAN_SIZE];

    if (!never_set && !mine_is_wrong(&clocks))
        return false;
    finding_remedy(out, "timedatectl   (then correct the clock with timedatectl set-ntp true)");
    if (never_set)
        return finding_is(out, CAUSE_CLOCK, "this machine's clock was never set");
    return finding_is(
        out, CAUSE_CLOCK,
        "this machine's clock is wrong: changes from %s and other nodes are dated %s in the "
        "future. No data is lost, but new changes get the wrong time.",
        clocks.first_ahead->replica.feed.origin,
        finding_span(ahead_s(node, clocks.first_ahead) * 1000, span));
}

static bool by_own_clock(const struct subject *subject, struct finding *out)
{
    return cause_own_clock(subject->node, out);
}

/* --- connections -------------------------------------------------------------------------- */

static size_t count_links(const struct node *node, const struct link **out_dialled)
{
    size_t count = 0;

    for (size_t i = 0; i < node->links->count; i++) {
        const struct link *link = &node->links->list[i];

        if (!link->dialled)
            continue;
        if (count++ == 0 ||
            (link->peer != NO_PEER && strcmp(node->feeds->peers[link->peer]->code, "hq") == 0))
            *out_dialled = link;
    }
    return count;
}

static int64_t alone_since(const struct node *node)
{
    int64_t since_ms = INT64_MIN;

    for (size_t i = 0; i < node->feeds->replica.peer_count; i++)
        if (node->links->contacts[i].seen_ms != 0 &&
            node->links->contacts[i].changed_ms > since_ms)
            since_ms = node->links->contacts[i].changed_ms;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const int64_t heard_ms =
            turn_now(node) - in_sync_silence_ms(node, node->feeds->list[i]);

        if (i != node->feeds->own && heard_ms > since_ms)
            since_ms = heard_ms;
    }
    return since_ms;
}

void cause_own_alone(const struct node *node, struct finding *out)
{
    const struct link *dialled = NULL;
    const size_t count = count_links(node, &dialled);
    char span[SPAN_SIZE];

    (void)finding_is(out, CAUSE_ALONE,
                     "this node has not been connected to any other node for %s.",
                     finding_span(turn_now(node) - alone_since(node), span));
    if (dialled != NULL) {
        finding_adds(out, " It has tried %zu %s without an answer.", count,
                     words_plural(count, "address", "addresses"));
        finding_remedy(out,
                       "ping -c 3 %.*s   (if there is no reply, check this machine's network. "
                       "If there is, a firewall is in the way or that daemon is down.)",
                       (int)strcspn(dialled->address, ":"), dialled->address);
    } else {
        finding_adds(out, " No chapter is connecting to it.");
        finding_remedy(out, "chapterctl config show   (check that the router and firewall let "
                            "other nodes reach this address)");
    }
}

/* A chapter needs HQ.  HQ needs no chapter, but must not blame the network if it is alone. */
static bool by_old_peer(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;

    if (!node->self->is_hq)
        return too_old_find(node, "hq", out);
    for (size_t i = 0; i < node->roster->count && !links_any_up(node); i++)
        if (too_old_find(node, node->roster->list[i]->entry.code, out))
            return true;
    return false;
}

static bool by_own_loneliness(const struct subject *subject, struct finding *out)
{
    if (links_any_up(subject->node) ||
        (subject->node->self->is_hq && subject->node->roster->count <= 1))
        return false;
    cause_own_alone(subject->node, out);
    finding_adds(out,
                 " Your edits are saved here and will be sent as soon as a connection is back");
    return true;
}

static bool by_own_refusal(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;
    struct direct_path hq;
    char span[SPAN_SIZE];

    path_direct(node, "hq", &hq);
    if (hq.dialled == NULL || !hq.dialled->denied)
        return false;
    finding_remedy(out,
                   "at hq: chapterctl chapters show %s   (check whether it was suspended or "
                   "has joined again from another machine)",
                   node->self->code);
    return finding_is(
        out, CAUSE_REFUSED, "HQ answers at %s but has been refusing this node's key for %s",
        hq.dialled->address, finding_span(turn_now(node) - hq.dialled->since_ms, span));
}

static bool by_delivery(const struct subject *subject, struct finding *out)
{
    return at_hq_find(subject->node, out);
}

static bool by_own_hq_away(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;
    struct direct_path hq;
    char span[SPAN_SIZE];

    path_direct(node, "hq", &hq);
    if (node->self->is_hq || hq.lost_ms == 0)
        return false;
    finding_remedy(out, "chapterctl explain hq");
    return finding_is(out, CAUSE_HQ_AWAY,
                      "HQ has not answered for %s. Edits made here still reach the other "
                      "chapters, and HQ will receive them when it is back",
                      finding_span(in_sync_hq_away_ms(node, hq.lost_ms), span));
}

/* --- this node's feed --------------------------------------------------------------------- */

static bool by_lock_out(const struct subject *subject, struct finding *out)
{
    const char *error;
    const char *remedy;

    if (!subject->node->signing->locked_out)
        return false;
    signing_explain(subject->node, &error, &remedy);
    finding_remedy(out, "%s", remedy);
    return finding_is(out, CAUSE_QUARANTINED,
                      "%s. Changes made here reach that daemon through HQ.", error);
}

static bool by_own_freeze(const struct subject *subject, struct finding *out)
{
    const char *error;
    const char *remedy;

    if (!feed_frozen(&subject->feed->replica.feed, subject->mine->epoch))
        return false;
    signing_explain(subject->node, &error, &remedy);
    finding_remedy(out, "%s", remedy);
    if (subject->feed->replica.feed.freeze == FREEZE_FORKED)
        return finding_is(out, CAUSE_FORKED,
                          "two daemons signed with the key of %s. This happens when a node's "
                          "directory is copied and both copies run. Its data is frozen on all "
                          "nodes at change %llu, and the evidence is saved. Updates resume "
                          "when HQ lets one of the two daemons continue (in a new epoch).",
                          subject->code, (unsigned long long)subject->mine->seq);
    return finding_is(out, CAUSE_DIVERGED,
                      "the data of %s is inconsistent and has been frozen. Updates resume when "
                      "HQ lets it continue (in a new epoch).",
                      subject->code);
}

static bool by_recovery(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;
    const struct fetch_report fetch = fetch_report_of_feed(node, subject->index);
    const char *error;
    const char *remedy;

    if (!node->signing->recovering)
        return false;
    signing_explain(node, &error, &remedy);
    finding_remedy(out, "%s", remedy);
    (void)finding_is(out, CAUSE_RECOVERING, "%s. This node has changes up to number %llu.",
                     error, (unsigned long long)subject->mine->seq);
    if (node->signing->proven_seq > subject->mine->seq)
        finding_adds(out, " Other nodes have change %llu of %s.",
                     (unsigned long long)node->signing->proven_seq, node->self->code);
    if (node->signing->phase != EPOCH_ASKING && subject->place != NULL)
        finding_adds(out,
                     " HQ has approved the recovery (epoch %llu), which completes when change "
                     "%llu has arrived.",
                     (unsigned long long)subject->place->entry.epoch,
                     (unsigned long long)subject->place->entry.closed_seq);
    if (fetch.exists) {
        fetch_report_describe(node, &fetch, out);
        out->cause = CAUSE_RECOVERING;
    }
    if (epoch_waits(subject->node, &error, &remedy)) {
        finding_remedy(out, "%s", remedy);
        finding_adds(out, " The recovery cannot continue yet: %s.", error);
    }
    return true;
}

static bool by_own_surplus(const struct subject *subject, struct finding *out)
{
    if (!reissue_waits(subject->node))
        return false;
    finding_remedy(
        out, "chapterctl surplus list   (then use surplus adopt ID or surplus discard ID)");
    return finding_is(
        out, CAUSE_SURPLUS,
        "a recovery of %s left out some records, and you must decide whether to keep "
        "them. They are missing or different here because they were later erased or changed, "
        "or never reached another node. Everything else works normally.",
        subject->code);
}

bool cause_own_shut_out(const struct node *node, struct finding *out)
{
    const struct roster_node *place = roster_find(node, node->self->code);

    if (place == NULL || place->entry.state == CHAPTER_ENROLLED)
        return false;
    finding_remedy(out, "at hq: chapterctl chapters show %s", node->self->code);
    return finding_is(
        out, place->entry.state == CHAPTER_REVOKED ? CAUSE_REVOKED : CAUSE_SUSPENDED,
        "HQ has %s this chapter. You can still view its members here, but other nodes do not "
        "accept its changes.",
        place->entry.dissolved != 0             ? "dissolved"
        : place->entry.state == CHAPTER_REVOKED ? "revoked"
                                                : "suspended");
}

static bool by_own_place(const struct subject *subject, struct finding *out)
{
    return cause_own_shut_out(subject->node, out);
}

/* Report that all is well, and how many connected peers have this node's latest change. */
static bool by_own_nothing(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;
    size_t connected = 0;
    size_t holding = 0;

    for (size_t i = 0; i < node->feeds->replica.peer_count; i++) {
        const struct replica_claim *claim =
            &node->feeds->peers[i]->claim[subject->index][TIER_FEDERATION];

        if (!node->feeds->peers[i]->up)
            continue;
        connected++;
        holding += feed_compare(claim->epoch, claim->seq, subject->mine->epoch,
                                subject->mine->seq) >= 0;
    }
    if (connected == 0)
        return finding_is(out, CAUSE_NONE,
                          "all is well: this node is %s, and no other node is connected",
                          subject->code);
    return finding_is(
        out, CAUSE_NONE,
        "all is well: this node is %s, and %zu of %zu connected %s %s its latest change",
        subject->code, holding, connected, words_plural(connected, "peer", "peers"),
        words_plural(holding, "has", "have"));
}

void cause_own_find(const struct subject *subject, struct finding *out)
{
    static finding_question *const questions[] = {
        by_lock_out,    by_own_freeze,  by_recovery,       by_own_place, by_full_disk,
        by_own_refusal, by_old_peer,    by_own_loneliness, by_delivery,  by_own_hq_away,
        by_own_clock,   by_own_surplus, by_own_nothing
    };
    size_t i = 0;

    while (!questions[i](subject, out))
        i++;
}
