/* SPDX-License-Identifier: MPL-2.0 */
/* at_hq.c - which changes of this chapter HQ lacks, since when and why. */
#include "daemon/control/diagnosis/at_hq.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/diagnosis/path.h"
#include "daemon/control/values.h"
#include "daemon/io/clock.h"
#include "daemon/sync/delivery.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <string.h>

/* HQ says every VECTOR_INTERVAL_MS what it has: to lack something for less is no trouble. */
#define LATE_MS (VECTOR_INTERVAL_MS + 5000)

/* How many changes; 0 if HQ stands in another epoch, where nobody can tell. */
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
        finding_adds(out, "HQ lacks 1 change of %s, for %s: ", node->self->code, span);
    else if (missing != 0)
        finding_adds(out,
                     "HQ lacks %llu changes of %s, some for %s: ", (unsigned long long)missing,
                     node->self->code, span);
    else
        finding_adds(out, "HQ lacks changes of %s, some for %s: ", node->self->code, span);
}

static bool is_over_limit(const struct node *node)
{
    const struct roster_node *place = roster_find(node, node->self->code);
    struct head head;

    return place != NULL && place->entry.records_max != 0 &&
           feeds_head(feeds_own(node), &head) &&
           head.count[TIER_FEDERATION] > place->entry.records_max;
}

static void say_why(const struct node *node, struct finding *out)
{
    const int64_t now = turn_now(node);
    struct direct_path hq;
    char span[SPAN_SIZE];

    path_direct(node, "hq", &hq);
    if (hq.dialled != NULL && hq.dialled->denied) {
        finding_remedy(out, "at hq: chapterctl chapters show %s", node->self->code);
        (void)finding_is(out, CAUSE_REFUSED, "it refuses this node's key");
    } else if (hq.lost_ms != 0 || !hq.met) {
        finding_remedy(out, "chapterctl explain hq");
        (void)finding_is(out, CAUSE_HQ_AWAY,
                         "it is not reached; it gets them when it is, and until then over other"
                         " chapters at most, without names and e-mail addresses");
    } else if (is_over_limit(node)) {
        finding_remedy(out,
                       "at hq: chapterctl chapters edit %s --records-max N   (or remove"
                       " members here)",
                       node->self->code);
        (void)finding_is(out, CAUSE_OVER_LIMIT,
                         "this chapter has more members than HQ allows it");
    } else if (now - node->delivery->moved_ms < LATE_MS) {
        finding_remedy(out, "chapterctl status   (again in a minute)");
        (void)finding_is(out, CAUSE_BEHIND, "it is taking them");
    } else {
        finding_remedy(out, "at hq: chapterctl status   (is its disk or its store full?)");
        (void)finding_is(out, CAUSE_NOT_TAKEN,
                         "it is connected, but has taken nothing after change %llu for %s; most"
                         " likely it has no room for them",
                         (unsigned long long)node->delivery->stored.seq,
                         finding_span(now - node->delivery->moved_ms, span));
    }
}

bool at_hq_find(const struct node *node, struct finding *out)
{
    const int64_t since_ms = delivery_late_ms(node);

    if (since_ms == 0 || turn_now(node) - since_ms < LATE_MS)
        return false;
    say_what(node, out);
    say_why(node, out);
    return true;
}

void at_hq_write(struct mp_writer *writer, const struct node *node)
{
    const int64_t since_ms = delivery_late_ms(node);
    const int64_t age_ms = turn_now(node) - since_ms;
    struct finding finding = { .cause = CAUSE_NONE };

    if (node->self->is_hq) {
        mp_write_nil(writer);
        return;
    }
    (void)at_hq_find(node, &finding);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "behind_changes");
    if (since_ms != 0 && count_missing(node) == 0)
        mp_write_nil(writer);
    else
        mp_write_uint(writer, count_missing(node));
    mp_write_key_uint(writer, "behind_seconds", since_ms != 0 ? (uint64_t)age_ms / 1000 : 0);
    mp_write_key_text(writer, "cause", finding_cause_word(finding.cause));
    mp_write_key_uint(writer, "seq", node->delivery->stored.seq);
    mp_write_text(writer, "since");
    if (since_ms != 0)
        value_write_time(writer, (uint64_t)((clock_wall_ms() - age_ms) / 1000));
    else
        mp_write_nil(writer);
    mp_write_key_text(writer, "text", finding.text);
    mp_map_end(writer, map);
}
