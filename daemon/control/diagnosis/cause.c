/* SPDX-License-Identifier: MPL-2.0 */
/* cause.c - Find out why this node's copy of another chapter's feed is out of date.
 *
 * The checks run in a fixed order, and the first that finds a problem gives the cause.  The
 * checks for this node itself are in cause_own.c. */
#include "daemon/control/diagnosis/cause.h"
#include "daemon/control/diagnosis/cause_own.h"
#include "daemon/control/diagnosis/fetch_report.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/diagnosis/too_old.h"
#include "daemon/core/freshness.h"
#include "daemon/sync/fetch_progress.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/base/words.h"

#include <string.h>

/* --- remedies ----------------------------------------------------------------------------- */

static void remedy_there(const struct subject *subject, struct finding *out)
{
    finding_remedy(
        out,
        "at %s: chapterctl status   (check that its computer is on and that chapterd runs)",
        subject->code);
}

/* --- problems that do not depend on connections ------------------------------------------- */

/* Return the prefix for a command that must be run at HQ. */
static const char *at_hq(const struct subject *subject)
{
    return subject->node->self->is_hq ? "" : "at hq: ";
}

static bool by_revocation(const struct subject *subject, struct finding *out)
{
    const struct roster_entry *entry = subject->place == NULL ? NULL : &subject->place->entry;

    if (entry == NULL || entry->state != CHAPTER_REVOKED)
        return false;
    finding_remedy(out, "%schapterctl chapters show %s", at_hq(subject), subject->code);
    (void)finding_is(out, CAUSE_REVOKED, "HQ has %s %s, so its changes are no longer accepted",
                     entry->dissolved != 0 ? "dissolved" : "revoked", subject->code);
    if (entry->custody && subject->state == STATE_BEHIND) {
        finding_remedy(out, "chapterctl explain hq   (or import a file from feeds export)");
        finding_adds(out,
                     ". HQ has changed its data since, and this node has yet to fetch that.");
    }
    return true;
}

static bool by_roster(const struct subject *subject, struct finding *out)
{
    if (subject->place == NULL || subject->place->entry.state != CHAPTER_SUSPENDED)
        return by_revocation(subject, out);
    finding_remedy(out, "%schapterctl chapters resume %s", at_hq(subject), subject->code);
    return finding_is(
        out, CAUSE_SUSPENDED,
        "HQ has suspended %s, so its changes are not accepted until HQ ends the suspension",
        subject->code);
}

static bool by_freeze(const struct subject *subject, struct finding *out)
{
    const uint64_t seq = subject->mine->seq;

    if (!feed_frozen(&subject->feed->replica.feed, subject->mine->epoch))
        return false;
    finding_remedy(out,
                   "at %s: stop one of the two daemons   (the chapter then recovers "
                   "automatically through HQ)",
                   subject->code);
    if (subject->feed->replica.feed.freeze == FREEZE_FORKED)
        return finding_is(
            out, CAUSE_FORKED,
            "two daemons signed with the key of %s. This happens when a node's directory is "
            "copied and both copies run. Its data is frozen at change %llu, and the evidence "
            "is saved. Other chapters are not affected.",
            subject->code, (unsigned long long)seq);
    return finding_is(out, CAUSE_DIVERGED,
                      "%s signed data that contradicts its earlier data. Its data is frozen at "
                      "change %llu. Other chapters are not affected.",
                      subject->code, (unsigned long long)seq);
}

/* Check for an epoch that HQ has opened but in which nothing has been signed yet. */
static bool by_new_epoch(const struct subject *subject, struct finding *out)
{
    if (subject->place == NULL || subject->mine->seq == 0 ||
        subject->place->entry.epoch <= subject->mine->epoch)
        return false;
    finding_remedy(out, "at %s: chapterctl status   (shows the progress of the recovery)",
                   subject->code);
    return finding_is(out, CAUSE_RECOVERING,
                      "%s is recovering because its directory was restored, copied or lost. HQ "
                      "has approved a restart from change %llu (a new epoch), but the chapter "
                      "has not signed anything since.",
                      subject->code, (unsigned long long)subject->place->entry.closed_seq);
}

static bool by_quota(const struct subject *subject, struct finding *out)
{
    if (!quota_is_exceeded(&subject->feed->quota) || subject->place == NULL)
        return false;
    finding_remedy(out,
                   "%schapterctl chapters edit %s --records-max N --bytes-max SIZE   (or ask "
                   "%s to remove records)",
                   at_hq(subject), subject->code, subject->code);
    return finding_is(
        out, CAUSE_OVER_LIMIT,
        "%s exceeds the size limit set by HQ (records: %llu, bytes: %llu). Its updates are "
        "paused at change %llu so that it cannot fill the disks of other nodes.",
        subject->code, (unsigned long long)subject->place->entry.records_max,
        (unsigned long long)subject->place->entry.bytes_max,
        (unsigned long long)subject->mine->seq);
}

static bool by_damage(const struct subject *subject, struct finding *out)
{
    if (!subject->feed->replica.tier[TIER_FEDERATION].damaged &&
        !subject->feed->replica.tier[TIER_HQ].damaged)
        return false;
    finding_remedy(out, "chapterctl verify --deep   (also check this machine's disk)");
    return finding_is(
        out, CAUSE_DAMAGED,
        "this node's copy of the data of %s is damaged and will be fetched again automatically",
        subject->code);
}

/* --- connections -------------------------------------------------------------------------- */

static bool by_age(const struct subject *subject, struct finding *out)
{
    return too_old_find(subject->node, subject->code, out);
}

static bool by_refusal(const struct subject *subject, struct finding *out)
{
    const struct link *link = subject->direct.dialled;
    char span[SPAN_SIZE];

    if (link == NULL || link->up || !link->denied)
        return false;
    if (cause_own_shut_out(subject->node, out))
        return finding_is(out, CAUSE_REFUSED, " That is why %s refuses this node's key.",
                          subject->code);
    if (strcmp(subject->code, "hq") == 0)
        finding_remedy(out,
                       "at hq: chapterctl chapters show %s   (check whether it was suspended "
                       "or has joined again from another machine)",
                       subject->node->self->code);
    else
        finding_remedy(out,
                       "at %s: chapterctl explain hq   (that node is missing HQ's latest list "
                       "of chapters)",
                       subject->code);
    return finding_is(
        out, CAUSE_REFUSED, "%s answers at %s but has been refusing this node's key for %s",
        subject->code, link->address, finding_span(subject->now_ms - link->since_ms, span));
}

static size_t dialled_count(const struct node *node)
{
    size_t count = 0;

    for (size_t i = 0; i < node->links->count; i++)
        count += node->links->list[i].dialled;
    return count;
}

/* Check whether all connections are down.  With only one other node, that node may be the one
 * that is offline, so this check does not apply. */
static bool by_loneliness(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;

    if (links_any_up(node) || (subject->direct.dialled != NULL && dialled_count(node) == 1) ||
        (node->self->is_hq && node->roster->count <= 2))
        return false;
    cause_own_alone(node, out);
    finding_adds(out, " The data shown for %s dates from the last connection", subject->code);
    return true;
}

/* --- changes ------------------------------------------------------------------------------ */

/* Return when the chapter fell silent, or 0 if it is not known to be silent. */
static int64_t silent_since(const struct subject *subject)
{
    const int64_t lost_ms = subject->direct.lost_ms;

    if (lost_ms != 0 && subject->heard_ms <= lost_ms)
        return lost_ms;
    if (subject->now_ms + BEAT_INTERVAL_MS -
            freshness_due_ms(&subject->feed->replica, &subject->node->feeds->hq_beats,
                             subject->now_ms) >
        BEAT_QUIET_MS)
        return subject->heard_ms != 0 ? subject->heard_ms : subject->node->self->started_ms;
    return 0;
}

const char *cause_who_has_more(const struct node *node, uint32_t index)
{
    const struct feed_mark *mine = feeds_mark(node, index, TIER_FEDERATION);

    for (size_t i = 0; i < node->feeds->replica.peer_count; i++) {
        const struct replica_claim *claim =
            &node->feeds->peers[i]->claim[index][TIER_FEDERATION];

        if (node->feeds->peers[i]->up &&
            feed_compare(claim->epoch, claim->seq, mine->epoch, mine->seq) > 0)
            return node->feeds->peers[i]->code;
    }
    return NULL;
}

static void add_missing(const struct subject *subject, struct finding *out)
{
    const struct replica_tier *tier = &subject->feed->replica.tier[TIER_FEDERATION];
    char span[SPAN_SIZE];

    if ((tier->target.epoch == subject->mine->epoch || subject->mine->seq == 0) &&
        tier->target.seq > subject->mine->seq)
        (void)finding_is(
            out, CAUSE_BEHIND, "this node is %llu %s behind %s",
            (unsigned long long)(tier->target.seq - subject->mine->seq),
            words_plural(tier->target.seq - subject->mine->seq, "change", "changes"),
            subject->code);
    else
        (void)finding_is(out, CAUSE_BEHIND, "this node is behind %s", subject->code);
    if (tier->behind_since_ms != 0)
        finding_adds(out, " and has been behind for %s",
                     finding_span(subject->now_ms - tier->behind_since_ms, span));
}

/* Check for missing changes that are on their way, in any tier. The feed may not count as
 * behind yet, because a peer can offer it before any heartbeat has arrived. */
static bool by_fetch(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;
    const struct fetch_report fetch = fetch_report_of_feed(node, subject->index);
    const struct fetch_report all = fetch.exists ? fetch : fetch_report_of_all(node);

    if (!all.exists || !fetch_progress_is_arriving(node, subject->index) ||
        subject->feed->building)
        return false;
    finding_remedy(out, "chapterctl wait --chapter %s", subject->code);
    if (replica_claim_newer(&subject->feed->replica.tier[TIER_FEDERATION].target,
                            subject->mine))
        add_missing(subject, out);
    else
        finding_adds(out, "the latest names and e-mail addresses from %s are still arriving",
                     subject->code);
    finding_adds(out,
                 fetch.exists ? "." : ". It is fetching the data of other chapters first.");
    fetch_report_describe(node, &all, out);
    return true;
}

static bool by_lag(const struct subject *subject, struct finding *out)
{
    const struct replica_pull *pull = &subject->feed->replica.pull[TIER_FEDERATION];
    const char *holder = cause_who_has_more(subject->node, subject->index);

    if (subject->state != STATE_BEHIND)
        return false;
    add_missing(subject, out);
    if (pull->active || subject->feed->building) {
        finding_remedy(out, "chapterctl wait --chapter %s", subject->code);
        finding_adds(out, ". It is fetching the missing data from %s.",
                     pull->active ? subject->node->feeds->peers[pull->peer]->code
                                  : "another node");
    } else if (holder != NULL) {
        finding_remedy(out, "chapterctl wait --chapter %s", subject->code);
        finding_adds(out,
                     ". %s has the missing data, and this node will ask for it again shortly.",
                     holder);
    } else if (!subject->node->self->is_hq && silent_since(subject) == 0) {
        finding_remedy(out, "at %s: chapterctl status", subject->code);
        finding_adds(out,
                     ". No connected node has the missing data yet. %s was heard from recently "
                     "and may still be sending it.",
                     subject->code);
    } else {
        remedy_there(subject, out);
        finding_adds(out,
                     ". No connected node has the missing data. It will arrive as soon as %s, "
                     "or another node that has it, is reachable.",
                     subject->code);
    }
    return true;
}

/* At HQ, check for missing HQ-only fields.  Relays forward only the federation tier. */
static bool by_hq_tier(const struct subject *subject, struct finding *out)
{
    const struct feed_mark *mine = &subject->feed->replica.feed.tier[TIER_HQ];

    if (!subject->node->self->is_hq ||
        feed_compare(mine->epoch, mine->seq, subject->mine->epoch, subject->mine->seq) >= 0)
        return false;
    remedy_there(subject, out);
    return finding_is(out, CAUSE_BEHIND,
                      "the latest changes of %s were relayed by other chapters, which cannot "
                      "see names and e-mail addresses. Those fields, from change %llu on, will "
                      "arrive when the chapter connects to HQ directly.",
                      subject->code, (unsigned long long)mine->seq + 1);
}

/* --- silence ------------------------------------------------------------------------------ */

static bool by_never(const struct subject *subject, struct finding *out)
{
    if (subject->mine->seq != 0 || subject->heard_ms != 0)
        return false;
    finding_remedy(out, "at %s: chapterd run --dir DIR", subject->code);
    return finding_is(out, CAUSE_NEVER_MET,
                      "%s has joined, but none of its data has ever arrived here. Its daemon "
                      "has not been started yet or cannot reach any other node.",
                      subject->code);
}

/* Check for a stale feed whose heartbeats may be waiting behind a fetch. */
static bool by_slow_news(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;
    const struct fetch_report all = fetch_report_of_all(node);

    if (node->self->is_hq || subject->state != STATE_STALE || !all.exists ||
        !progress_is_slow(node, all.progress.peer))
        return false;
    finding_remedy(out, "chapterctl wait   (then run this command again)");
    finding_adds(out,
                 "no recent heartbeat from %s has arrived. Either it is offline, or a transfer "
                 "is delaying the heartbeat.",
                 subject->code);
    fetch_report_describe(node, &all, out);
    return true;
}

static bool by_start(const struct subject *subject, struct finding *out)
{
    const int64_t up_ms = subject->now_ms - subject->node->self->started_ms;
    char up[SPAN_SIZE];
    char most[SPAN_SIZE];

    if (subject->heard_ms != 0 || up_ms > BEAT_QUIET_MS ||
        in_sync_silence_ms(subject->node, subject->feed) > DATE_SECONDS * 1000 ||
        (subject->direct.lost_ms != 0 && subject->now_ms - subject->direct.lost_ms > 2000))
        return false;
    finding_remedy(out, "chapterctl wait --chapter %s", subject->code);
    return finding_is(out, CAUSE_STARTING,
                      "this daemon started %s ago and has not heard from %s yet. A running "
                      "node is normally heard from within %s.",
                      finding_span(up_ms, up), subject->code,
                      finding_span(BEAT_INTERVAL_MS, most));
}

static void add_silence(const struct subject *subject, struct finding *out)
{
    const struct direct_path *direct = &subject->direct;
    char span[SPAN_SIZE];

    (void)finding_span(in_sync_silence_ms(subject->node, subject->feed), span);
    if (direct->dialled != NULL && !direct->dialled->up)
        (void)finding_is(
            out, CAUSE_UNREACHABLE,
            "%s has not answered at %s for %s, and no other node has relayed news of it",
            subject->code, direct->dialled->address, span);
    else if (direct->lost_ms != 0)
        (void)finding_is(out, CAUSE_UNREACHABLE,
                         "%s was connected to this node but has been silent for %s",
                         subject->code, span);
    else
        (void)finding_is(out, CAUSE_UNREACHABLE, "no connected node has heard from %s for %s",
                         subject->code, span);
    finding_adds(out, ". Its daemon has stopped, or the network is down.");
}

static void add_verdict(const struct subject *subject, struct finding *out)
{
    bool proven;
    const int64_t left_ms =
        freshness_left_ms(&subject->feed->replica, &subject->node->feeds->hq_beats,
                          subject->node->self->is_hq, subject->now_ms, &proven);
    char span[SPAN_SIZE];

    if (left_ms > 0)
        finding_adds(out, " Its data will be marked as stale in %s.",
                     finding_span(left_ms, span));
    else
        finding_adds(out, " This node has its data up to change %llu.",
                     (unsigned long long)subject->mine->seq);
    if (strcmp(subject->code, "hq") == 0)
        finding_adds(out, " The chapters keep working without HQ.");
}

static bool by_silence(const struct subject *subject, struct finding *out)
{
    const struct direct_path *direct = &subject->direct;
    const int64_t since_ms = silent_since(subject);
    char span[SPAN_SIZE];

    if (since_ms == 0)
        return false;
    remedy_there(subject, out);
    if (direct->met && direct->lost_ms == 0) {
        (void)finding_is(
            out, CAUSE_NOT_SIGNING,
            "%s is connected but has not signed anything for %s. It may be running from an old "
            "copy of its directory, or its updates may be frozen.",
            subject->code, finding_span(subject->now_ms - since_ms, span));
    } else {
        add_silence(subject, out);
    }
    add_verdict(subject, out);
    return true;
}

static bool by_delay(const struct subject *subject, struct finding *out)
{
    char span[SPAN_SIZE];

    if (subject->state != STATE_STALE)
        return false;
    finding_remedy(out, "at %s: chapterctl explain hq", subject->code);
    return finding_is(
        out, CAUSE_DELAYED,
        "a heartbeat from %s arrived %s ago, but it was more than %d s old. Either that "
        "chapter is not hearing from HQ, or a node in between is delaying messages.",
        subject->code, finding_span(subject->now_ms - subject->heard_ms, span),
        (int)(freshness_window_ms(&subject->node->feeds->hq_beats, subject->now_ms) / 1000));
}

static bool by_absent_hq(const struct subject *subject, struct finding *out)
{
    struct direct_path hq;
    bool proven;
    char span[SPAN_SIZE];

    (void)freshness_left_ms(&subject->feed->replica, &subject->node->feeds->hq_beats,
                            subject->node->self->is_hq, subject->now_ms, &proven);
    if (proven)
        return false;
    path_direct(subject->node, "hq", &hq);
    finding_remedy(out, "chapterctl explain hq");
    (void)finding_is(out, CAUSE_HQ_AWAY,
                     "%s was heard from %s ago, and all the changes that it announced are "
                     "here. However, HQ has been silent",
                     subject->code, finding_span(subject->now_ms - subject->heard_ms, span));
    if (hq.lost_ms != 0)
        finding_adds(out, " for %s",
                     finding_span(in_sync_hq_away_ms(subject->node, hq.lost_ms), span));
    finding_adds(out, ". Without HQ, this node cannot confirm that no relaying node is "
                      "withholding newer changes");
    return true;
}

/* --- in sync ------------------------------------------------------------------------------ */

/* Check for a blocked second port.  The feed is in sync despite it. */
static bool by_one_port(const struct subject *subject, struct finding *out)
{
    const struct direct_path *direct = &subject->direct;
    const struct path_trouble trouble = path_trouble_of(
        subject->node, direct->dialled != NULL ? direct->dialled : direct->incoming);
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];

    if (trouble.kind == TROUBLE_NONE || !trouble.place.second)
        return false;
    trouble_explain(trouble.kind, &trouble.place, text, remedy);
    finding_remedy(out, "%s", remedy);
    return finding_is(out, CAUSE_ONE_PORT, "%s", text);
}

static void add_slow_connection(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;
    const uint32_t peer = subject->direct.peer;
    const bool receiving = progress_speed(node, peer, PROGRESS_FROM_PEER) != 0;

    finding_adds(out, ".");
    if (fetch_report_describe_serving(node, peer, out))
        return;
    fetch_report_name_slow(node, peer, receiving ? PROGRESS_FROM_PEER : PROGRESS_TO_PEER, out);
    finding_adds(out, ": large changes take longer.");
}

static bool by_nothing(const struct subject *subject, struct finding *out)
{
    const uint32_t over = subject->feed->beat_peer;
    const int64_t lost_ms = subject->direct.lost_ms;
    char span[SPAN_SIZE];

    (void)finding_is(out, CAUSE_NONE,
                     "all is well: %s was heard from %s ago, and its latest change is here",
                     subject->code, finding_span(subject->now_ms - subject->heard_ms, span));
    if (lost_ms != 0 && over != NO_PEER && over != subject->direct.peer)
        finding_adds(out, ". It is not connected directly, so its data arrives through %s.",
                     subject->node->feeds->peers[over]->code);
    else if (subject->direct.peer != NO_PEER && subject->direct.lost_ms == 0 &&
             progress_is_slow(subject->node, subject->direct.peer))
        add_slow_connection(subject, out);
    return true;
}

static void subject_init(struct node *node, uint32_t index, struct subject *out)
{
    const struct node_feed *feed = node->feeds->list[index];

    out->node = node;
    out->index = index;
    out->feed = feed;
    out->code = feed->replica.feed.origin;
    out->place = roster_find(node, out->code);
    out->mine = &feed->replica.feed.tier[TIER_FEDERATION];
    out->state = in_sync_state(node, feed);
    out->now_ms = turn_now(node);
    out->heard_ms = freshness_heard_ms(&feed->replica);
    path_direct(node, out->code, &out->direct);
}

bool cause_is_silent(struct node *node, uint32_t index)
{
    struct subject subject;

    subject_init(node, index, &subject);
    return !subject.feed->replica.own && (!subject.direct.met || subject.direct.lost_ms != 0) &&
           silent_since(&subject) != 0;
}

enum status cause_find(struct node *node, uint32_t index, struct finding *out)
{
    static finding_question *const questions[] = {
        by_roster,    by_freeze,   by_new_epoch,  by_full_disk, by_quota,   by_damage,
        by_age,       by_refusal,  by_loneliness, by_fetch,     by_lag,     by_never,
        by_slow_news, by_start,    by_silence,    by_delay,     by_hq_tier, by_absent_hq,
        by_clock,     by_one_port, by_nothing
    };
    struct subject subject;
    size_t i = 0;

    memset(out, 0, sizeof *out);
    subject_init(node, index, &subject);
    if (subject.feed->replica.own)
        cause_own_find(&subject, out);
    else
        while (!questions[i](&subject, out))
            i++;
    return node->turn->failed ? node->turn->error : OK;
}
