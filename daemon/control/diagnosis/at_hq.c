/* SPDX-License-Identifier: MPL-2.0 */
/* at_hq.c - Report the changes of this chapter that HQ has not received, and why. */
#include "daemon/control/diagnosis/at_hq.h"
#include "daemon/control/diagnosis/fetch_report.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/diagnosis/too_old.h"
#include "daemon/control/values.h"
#include "daemon/io/clock.h"
#include "daemon/sync/delivery.h"
#include "daemon/sync/fetch_progress.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

/* HQ confirms a change with a hint as soon as it has stored it (R11.1). */
#define LATE_MS 15000
#define LATE_SLOW_MS 120000 /* on a slow connection, the confirmation may wait in a queue */
/* A message that arrives sooner may have left HQ before the change came. */
#define REPLY_MS 3000

/* Count the changes that HQ is missing.  Returns 0 if HQ is in another epoch, where they cannot
 * be counted. */
static uint64_t count_missing(const struct node *node)
{
    const struct feed_mark *mine = feeds_own_mark(node);
    const struct replica_claim *stored = &node->delivery->stored;

    return stored->epoch == mine->epoch && stored->seq < mine->seq ? mine->seq - stored->seq
                                                                   : 0;
}

static void say_what(const struct node *node, struct finding *out)
{
    const uint64_t missing = count_missing(node);
    char span[SPAN_SIZE];

    (void)finding_span(turn_now(node) - delivery_late_ms(node), span);
    if (missing == 1)
        finding_adds(out, "1 change has been waiting for %s to reach HQ. It is saved here.",
                     span);
    else if (missing != 0)
        finding_adds(
            out,
            "%llu changes have been waiting for up to %s to reach HQ. They are saved here.",
            (unsigned long long)missing, span);
    else
        finding_adds(out,
                     "changes have been waiting for up to %s to reach HQ. They are saved here.",
                     span);
}

static bool is_over_limit(const struct node *node)
{
    const struct roster_node *place = roster_find(node, node->self->code);
    struct head head;

    return place != NULL && place->entry.records_max != 0 &&
           feeds_head(feeds_own(node), &head) &&
           head.count[TIER_FEDERATION] > place->entry.records_max;
}

/* Check whether HQ's machine has yet to confirm bytes that were sent to it. The connection is
 * then to blame, and not HQ. */
static bool is_queued(const struct node *node, const struct link *link)
{
    struct transport_traffic traffic;

    return link != NULL &&
           (link->push.hints_at_ms != 0 ||
            (transport_traffic(node->turn->transport, link->handle, false, &traffic) &&
             traffic.unsent != 0));
}

static int64_t stuck_since(const struct node *node)
{
    const int64_t late_ms = delivery_late_ms(node);

    return late_ms > node->delivery->moved_ms ? late_ms : node->delivery->moved_ms;
}

static void say_why(const struct node *node, struct finding *out)
{
    const int64_t now = turn_now(node);
    const struct fetch_report upload = fetch_report_to_hq(node);
    struct finding old = { .cause = CAUSE_NONE };
    struct direct_path hq;
    char span[SPAN_SIZE];

    path_direct(node, "hq", &hq);
    if (hq.dialled != NULL && hq.dialled->denied) {
        finding_remedy(out, "at hq: chapterctl chapters show %s", node->self->code);
        (void)finding_is(out, CAUSE_REFUSED, " HQ refuses this node's key.");
    } else if (too_old_find(node, "hq", &old)) {
        finding_remedy(out, "%s", old.remedy);
        (void)finding_is(out, old.cause, " HQ's software is too old to accept changes.");
    } else if (hq.lost_ms != 0 || !hq.met) {
        finding_remedy(out, "chapterctl explain hq");
        (void)finding_is(out, CAUSE_HQ_AWAY,
                         " HQ is unreachable and will catch up when the connection is back. "
                         "Until then, other chapters may "
                         "relay changes to HQ, but without names and e-mail addresses");
    } else if (is_over_limit(node)) {
        finding_remedy(
            out,
            "at hq: chapterctl chapters edit %s --records-max N   (or remove members here)",
            node->self->code);
        (void)finding_is(out, CAUSE_OVER_LIMIT,
                         " This chapter has more members than HQ allows.");
    } else if (upload.exists) {
        finding_remedy(out,
                       "chapterctl status   (shows the progress; keep the daemon running)");
        fetch_report_describe(node, &upload, out);
    } else if (progress_is_slow(node, hq.peer) && now - stuck_since(node) < LATE_SLOW_MS) {
        finding_remedy(out, "chapterctl status   (check again in a minute)");
        fetch_report_name_slow(node, hq.peer, PROGRESS_TO_PEER, out);
        (void)finding_is(out, CAUSE_SLOW, ", so HQ's confirmation takes longer.");
    } else if (now - node->delivery->moved_ms < LATE_MS || fetch_progress_is_uploading(node)) {
        finding_remedy(out, "chapterctl status   (check again in a minute)");
        (void)finding_is(out, CAUSE_BEHIND, " HQ is catching up.");
    } else if (node->links->contacts[hq.peer].seen_ms < stuck_since(node) + REPLY_MS) {
        finding_remedy(out, "chapterctl explain hq   (check again in a minute)");
        (void)finding_is(out, CAUSE_HQ_AWAY,
                         " HQ has not answered since. The connection is very slow or has been "
                         "cut, or HQ's daemon is not responding");
    } else if (is_queued(node, hq.dialled)) {
        finding_remedy(out, "chapterctl status   (check again in a minute)");
        (void)finding_is(out, CAUSE_BEHIND,
                         " The connection to HQ is very slow or has stalled. Data is still "
                         "waiting to be sent.");
    } else {
        finding_remedy(out,
                       "at hq: chapterctl status   (check whether its disk or store is full)");
        (void)finding_is(out, CAUSE_NOT_TAKEN,
                         " HQ is connected but has accepted nothing after change %llu for %s. "
                         "It has probably run out of disk space.",
                         (unsigned long long)node->delivery->stored.seq,
                         finding_span(now - stuck_since(node), span));
    }
}

static bool is_slow_upload(const struct node *node)
{
    return fetch_progress_is_uploading(node) &&
           progress_is_slow(node, feeds_find_peer(node, "hq"));
}

bool at_hq_say_late(const struct node *node, struct finding *out)
{
    const int64_t since_ms = delivery_late_ms(node);

    if (since_ms == 0 || (turn_now(node) - since_ms < LATE_MS && !is_slow_upload(node)))
        return false;
    say_what(node, out);
    return true;
}

bool at_hq_find(const struct node *node, struct finding *out)
{
    if (!at_hq_say_late(node, out))
        return false;
    say_why(node, out);
    return true;
}

void at_hq_write(struct mp_writer *writer, const struct node *node)
{
    const int64_t since_ms = delivery_late_ms(node);
    const int64_t age_ms = turn_now(node) - since_ms;
    const struct fetch_report upload = fetch_report_to_hq(node);
    struct finding finding = { .cause = CAUSE_NONE };

    if (node->self->is_hq) {
        mp_write_nil(writer);
        return;
    }
    (void)at_hq_find(node, &finding);
    const size_t map = mp_map_begin(writer);
    mp_write_key_bool(writer, "arriving", fetch_progress_is_uploading(node));
    value_write_key_uint_if(writer, "behind_changes", since_ms == 0 || count_missing(node) != 0,
                            count_missing(node));
    mp_write_key_uint(writer, "behind_seconds", since_ms != 0 ? (uint64_t)age_ms / 1000 : 0);
    mp_write_key_text(writer, "cause", finding_general_word(finding.cause));
    fetch_report_write(writer, node, &upload);
    mp_write_key_uint(writer, "seq", node->delivery->stored.seq);
    mp_write_text(writer, "since");
    if (since_ms != 0)
        value_write_time(writer, (uint64_t)((clock_wall_ms() - age_ms) / 1000));
    else
        mp_write_nil(writer);
    mp_write_key_text(writer, "text", finding.text);
    mp_map_end(writer, map);
}
