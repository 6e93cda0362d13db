/* SPDX-License-Identifier: MPL-2.0 */
/* cause.c - why another chapter's feed is as it is here.  Questions are asked in order: the
 * first yes is the cause.  What is wrong with this node itself is in cause_own.c. */
#include "daemon/control/diagnosis/cause.h"
#include "daemon/control/diagnosis/cause_own.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/in_sync.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/core/freshness.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* --- words -------------------------------------------------------------------------------- */

static void remedy_there(const struct subject *subject, struct finding *out)
{
    finding_remedy(out, "at %s: chapterctl status   (no answer: chapterd run --dir DIR)",
                   subject->code);
}

/* --- whatever is connected ---------------------------------------------------------------- */

/* Says where to type a command that only HQ has. */
static const char *at_hq(const struct subject *subject)
{
    return subject->node->self->is_hq ? "" : "at hq: ";
}

static bool by_roster(const struct subject *subject, struct finding *out)
{
    if (subject->place == NULL || subject->place->entry.state == CHAPTER_ENROLLED)
        return false;
    if (subject->place->entry.state == CHAPTER_REVOKED)
        finding_remedy(out, "%schapterctl chapters show %s", at_hq(subject), subject->code);
    else
        finding_remedy(out, "%schapterctl chapters resume %s", at_hq(subject), subject->code);
    if (subject->place->entry.state == CHAPTER_REVOKED)
        return finding_is(out, CAUSE_REVOKED,
                          "HQ has revoked %s: nothing is taken from it any more",
                          subject->code);
    return finding_is(out, CAUSE_QUARANTINED,
                      "HQ has suspended %s: nothing is taken from it until HQ lets it in again",
                      subject->code);
}

static bool by_freeze(const struct subject *subject, struct finding *out)
{
    const uint64_t seq = subject->mine->seq;

    if (!feed_frozen(&subject->feed->replica.feed, subject->mine->epoch))
        return false;
    finding_remedy(
        out, "at %s: stop one of the two daemons   (HQ opens a new epoch for it by itself)",
        subject->code);
    if (subject->feed->replica.feed.freeze == FREEZE_FORKED)
        return finding_is(out, CAUSE_FORKED,
                          "two daemons signed with the key of %s, which happens when its"
                          " directory was copied and both run: its feed stays as it was at"
                          " change %llu, the proof is kept, all other chapters go on",
                          subject->code, (unsigned long long)seq);
    return finding_is(out, CAUSE_DIVERGED,
                      "%s signed a state that does not follow from its former one: its feed"
                      " stays as it was at change %llu, all other chapters go on",
                      subject->code, (unsigned long long)seq);
}

/* HQ has opened an epoch of which nothing was signed yet. */
static bool by_new_epoch(const struct subject *subject, struct finding *out)
{
    if (subject->place == NULL || subject->mine->seq == 0 ||
        subject->place->entry.epoch <= subject->mine->epoch)
        return false;
    finding_remedy(out, "at %s: chapterctl status   (it fetches its feed back)", subject->code);
    return finding_is(out, CAUSE_RECOVERING,
                      "the directory of %s was restored, copied or lost: HQ closed its epoch at"
                      " change %llu and opened the next, in which it has signed nothing yet",
                      subject->code, (unsigned long long)subject->place->entry.closed_seq);
}

static bool by_quota(const struct subject *subject, struct finding *out)
{
    if (!subject->feed->over_quota || subject->place == NULL)
        return false;
    finding_remedy(out,
                   "%schapterctl chapters edit %s --records-max N --bytes-max SIZE   (or %s"
                   " removes records)",
                   at_hq(subject), subject->code, subject->code);
    return finding_is(
        out, CAUSE_OVER_LIMIT,
        "%s is larger than the roster allows (%llu records, %llu bytes): it is paused"
        " at change %llu, so that it cannot fill the others' disks",
        subject->code, (unsigned long long)subject->place->entry.records_max,
        (unsigned long long)subject->place->entry.bytes_max,
        (unsigned long long)subject->mine->seq);
}

static bool by_damage(const struct subject *subject, struct finding *out)
{
    if (!subject->feed->replica.tier[TIER_FEDERATION].damaged &&
        !subject->feed->replica.tier[TIER_HQ].damaged)
        return false;
    finding_remedy(out, "chapterctl verify --deep   (and check this machine's disk)");
    return finding_is(out, CAUSE_DAMAGED,
                      "this node's copy of %s is damaged: it is fetched again by itself",
                      subject->code);
}

/* --- connections -------------------------------------------------------------------------- */

static bool by_refusal(const struct subject *subject, struct finding *out)
{
    const struct link *link = subject->direct.dialled;
    char span[SPAN_SIZE];

    if (link == NULL || link->up || !link->denied)
        return false;
    if (strcmp(subject->code, "hq") == 0)
        finding_remedy(out,
                       "at hq: chapterctl chapters show %s   (is it suspended, or joined"
                       " anew elsewhere?)",
                       subject->node->self->code);
    else
        finding_remedy(out, "at %s: chapterctl explain hq   (it lacks HQ's newest roster)",
                       subject->code);
    return finding_is(out, CAUSE_REFUSED,
                      "the node of %s at %s answers, but has refused this node's key for %s",
                      subject->code, link->address,
                      finding_span(subject->now_ms - link->since_ms, span));
}

static size_t dialled_count(const struct node *node)
{
    size_t count = 0;

    for (size_t i = 0; i < node->links->count; i++)
        count += node->links->list[i].dialled;
    return count;
}

/* No link is up.  If there is only one other node to hear from, it may be that one which is
 * gone: then this question says no. */
static bool by_loneliness(const struct subject *subject, struct finding *out)
{
    const struct node *node = subject->node;

    if (links_any_up(node) || (subject->direct.dialled != NULL && dialled_count(node) == 1) ||
        (node->self->is_hq && node->roster->count <= 2))
        return false;
    cause_own_alone(node, out);
    finding_adds(out, ". What it shows of %s is as of then", subject->code);
    return true;
}

/* --- changes ------------------------------------------------------------------------------ */

/* A connected peer that says it holds more of the feed than this node does. */
static const char *who_has_more(const struct subject *subject)
{
    const struct node *node = subject->node;

    for (size_t i = 0; i < node->feeds->replica.peer_count; i++) {
        const struct replica_claim *claim =
            &node->feeds->peers[i]->claim[subject->index][TIER_FEDERATION];

        if (node->feeds->peers[i]->up &&
            feed_compare(claim->epoch, claim->seq, subject->mine->epoch, subject->mine->seq) >
                0)
            return node->feeds->peers[i]->code;
    }
    return NULL;
}

static void add_missing(const struct subject *subject, struct finding *out)
{
    const struct replica_tier *tier = &subject->feed->replica.tier[TIER_FEDERATION];
    char span[SPAN_SIZE];

    if (tier->target.epoch == subject->mine->epoch && tier->target.seq > subject->mine->seq)
        (void)finding_is(out, CAUSE_BEHIND, "%s has %llu changes that are not here yet",
                         subject->code,
                         (unsigned long long)(tier->target.seq - subject->mine->seq));
    else
        (void)finding_is(out, CAUSE_BEHIND, "%s has changes that are not here yet",
                         subject->code);
    if (tier->behind_since_ms != 0)
        finding_adds(out, ", for %s",
                     finding_span(subject->now_ms - tier->behind_since_ms, span));
}

static bool by_lag(const struct subject *subject, struct finding *out)
{
    const struct replica_pull *pull = &subject->feed->replica.pull[TIER_FEDERATION];
    const char *holder = who_has_more(subject);

    if (subject->state != STATE_BEHIND)
        return false;
    add_missing(subject, out);
    if (pull->active || subject->feed->building) {
        finding_remedy(out, "chapterctl wait --chapter %s", subject->code);
        finding_adds(out, ": they are being fetched from %s",
                     pull->active ? subject->node->feeds->peers[pull->peer]->code
                                  : "another node");
    } else if (holder != NULL) {
        finding_remedy(out, "chapterctl wait --chapter %s", subject->code);
        finding_adds(out, ": %s has them, and is asked again in a moment", holder);
    } else {
        remedy_there(subject, out);
        finding_adds(out,
                     ": no node that is connected now has them; they come as soon as %s, or"
                     " another one that has them, can be reached",
                     subject->code);
    }
    return true;
}

/* At HQ: a relay hands on the federation tier alone. */
static bool by_hq_tier(const struct subject *subject, struct finding *out)
{
    const struct feed_mark *mine = &subject->feed->replica.feed.tier[TIER_HQ];

    if (!subject->node->self->is_hq ||
        feed_compare(mine->epoch, mine->seq, subject->mine->epoch, subject->mine->seq) >= 0)
        return false;
    remedy_there(subject, out);
    return finding_is(
        out, CAUSE_BEHIND,
        "the newest changes of %s came over others, who see neither names nor"
        " e-mail addresses: those, from change %llu on, come over its own link alone",
        subject->code, (unsigned long long)mine->seq + 1);
}

/* --- silence ------------------------------------------------------------------------------ */

static bool by_never(const struct subject *subject, struct finding *out)
{
    if (subject->mine->seq != 0 || subject->heard_ms != 0)
        return false;
    finding_remedy(out, "at %s: chapterd run --dir DIR", subject->code);
    return finding_is(out, CAUSE_NEVER_MET,
                      "%s has joined, but nothing of it was ever here: its daemon has not run"
                      " yet, or has reached nobody",
                      subject->code);
}

static bool by_start(const struct subject *subject, struct finding *out)
{
    const int64_t up_ms = subject->now_ms - subject->node->self->started_ms;
    char up[SPAN_SIZE];
    char most[SPAN_SIZE];

    if (subject->heard_ms != 0 || up_ms > BEAT_QUIET_MS ||
        (subject->direct.lost_ms != 0 && subject->now_ms - subject->direct.lost_ms > 2000))
        return false;
    finding_remedy(out, "chapterctl wait --chapter %s", subject->code);
    return finding_is(out, CAUSE_STARTING,
                      "this daemon started %s ago and has not heard of %s yet; one that runs is"
                      " heard within %s",
                      finding_span(up_ms, up), subject->code,
                      finding_span(BEAT_INTERVAL_MS, most));
}

/* From when on nobody hears it; 0 if that cannot be said. */
static int64_t silent_since(const struct subject *subject)
{
    const int64_t lost_ms = subject->direct.lost_ms;

    if (lost_ms != 0 && subject->heard_ms <= lost_ms)
        return lost_ms;
    if (subject->now_ms - subject->heard_ms > BEAT_QUIET_MS)
        return subject->heard_ms != 0 ? subject->heard_ms : subject->node->self->started_ms;
    return 0;
}

static void add_silence(const struct subject *subject, int64_t since_ms, struct finding *out)
{
    const struct direct_path *direct = &subject->direct;
    char span[SPAN_SIZE];

    (void)finding_span(subject->now_ms - since_ms, span);
    if (direct->dialled != NULL && !direct->dialled->up)
        (void)finding_is(out, CAUSE_UNREACHABLE,
                         "the node of %s has not answered at %s for %s, nor is it heard over"
                         " others",
                         subject->code, direct->dialled->address, span);
    else if (direct->lost_ms != 0)
        (void)finding_is(out, CAUSE_UNREACHABLE,
                         "the node of %s, which was connected to this one, has been silent for"
                         " %s",
                         subject->code, span);
    else
        (void)finding_is(out, CAUSE_UNREACHABLE,
                         "no node that this one hears has heard %s for %s", subject->code,
                         span);
    finding_adds(out, ": its daemon has stopped, or the network between is down");
}

static void add_verdict(const struct subject *subject, struct finding *out)
{
    bool proven;
    const int64_t left_ms =
        freshness_left_ms(&subject->feed->replica, &subject->node->feeds->hq_beats,
                          subject->node->self->is_hq, subject->now_ms, &proven);
    char span[SPAN_SIZE];

    if (left_ms > 0)
        finding_adds(out, ". It counts as stale in %s", finding_span(left_ms, span));
    else
        finding_adds(out, ". What is here is as of change %llu",
                     (unsigned long long)subject->mine->seq);
    if (strcmp(subject->code, "hq") == 0)
        finding_adds(out, "; the chapters go on without HQ");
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
        (void)finding_is(out, CAUSE_NOT_SIGNING,
                         "the node of %s is connected, but has signed nothing for %s: its"
                         " directory may be an older copy, or its feed is frozen",
                         subject->code, finding_span(subject->now_ms - since_ms, span));
    } else {
        add_silence(subject, since_ms, out);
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
    return finding_is(out, CAUSE_DELAYED,
                      "%s was heard %s ago, but what it said is older than %d s: it does not"
                      " hear HQ, or somebody on the way holds messages back",
                      subject->code, finding_span(subject->now_ms - subject->heard_ms, span),
                      BEAT_FRESH_MS / 1000);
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
                     "%s was heard %s ago and all that it told is here; but HQ is not heard",
                     subject->code, finding_span(subject->now_ms - subject->heard_ms, span));
    if (hq.lost_ms != 0)
        finding_adds(out, " (not for %s)", finding_span(subject->now_ms - hq.lost_ms, span));
    finding_adds(out,
                 ", so that nothing proves that a node on the way withholds no newer change");
    return true;
}

/* --- all well ----------------------------------------------------------------------------- */

/* All is well, but for what it would take if the second port worked. */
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

static bool by_nothing(const struct subject *subject, struct finding *out)
{
    const uint32_t over = subject->feed->beat_peer;
    const int64_t lost_ms = subject->direct.lost_ms;
    char span[SPAN_SIZE];

    (void)finding_is(out, CAUSE_NONE,
                     "all is well: %s was heard %s ago, and its newest change is here",
                     subject->code, finding_span(subject->now_ms - subject->heard_ms, span));
    if (lost_ms != 0 && over != NO_PEER && over != subject->direct.peer)
        finding_adds(out, ". Its own node is not connected; it is heard over %s",
                     subject->node->feeds->peers[over]->code);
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
    out->heard_ms = feed->replica.beat.boot != 0 ? feed->replica.beat_at_ms : 0;
    path_direct(node, out->code, &out->direct);
}

enum status cause_find(struct node *node, uint32_t index, struct finding *out)
{
    static finding_question *const questions[] = {
        by_roster,  by_freeze,     by_new_epoch, by_full_disk, by_quota,    by_damage,
        by_refusal, by_loneliness, by_lag,       by_never,     by_start,    by_silence,
        by_delay,   by_hq_tier,    by_absent_hq, by_clock,     by_one_port, by_nothing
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
