/* SPDX-License-Identifier: MPL-2.0 */
/* clock_doubt.c - Put the verdict of records/today.c into words, with a remedy. */
#include "daemon/control/diagnosis/clock_doubt.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/control/request.h"
#include "daemon/io/clock.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#include <stdlib.h>

#define HOUR_S 3600
#define WAIT_MS 8000
#define RETRY_MS 100
#define ROUND_MS 1800000 /* a hello states a clock only to a quarter of an hour */
#define ZONE_MS_MAX (15 * HOUR_S * 1000)

static void add_dissent(struct node *node, uint32_t peer, int64_t ahead_ms, struct finding *out)
{
    const int64_t rounded_ms = (llabs(ahead_ms) + ROUND_MS / 2) / ROUND_MS * ROUND_MS;
    char span[SPAN_SIZE];

    finding_adds(out, "The clock of %s is about %s %s this machine's clock.",
                 node->feeds->peers[peer]->code, finding_span(rounded_ms, span),
                 ahead_ms > 0 ? "ahead of" : "behind");
    if (llabs(ahead_ms) < ZONE_MS_MAX)
        finding_adds(out,
                     " A wrong time zone can cause this, even if the local time looks right.");
}

static void add_time(struct finding *out)
{
    const uint64_t now_s = clock_wall_s();
    const unsigned day_s = (unsigned)(now_s % DATE_SECONDS);
    char text[DATE_TEXT_SIZE];

    finding_adds(out, "It shows %s %02u:%02u UTC. ",
                 date_format((int32_t)(now_s / DATE_SECONDS), text), day_s / HOUR_S,
                 day_s % HOUR_S / 60);
}

/* Return the latest count date that HQ has not opened although its clock has reached it. */
static int32_t overdue_date(struct node *node)
{
    const int32_t today = today_by_clock();
    int32_t date = node->self->is_hq ? day_start_coming(node) : 0;

    if (date == 0 || date > today || today_peers_deny(node, date))
        return 0;
    while (calendar_next(node->calendar, date) <= today)
        date = calendar_next(node->calendar, date);
    return date;
}

static bool by_doubt(struct node *node, struct finding *out)
{
    const int32_t overdue = overdue_date(node);
    char text[DATE_TEXT_SIZE];
    int64_t ahead_ms;
    uint32_t peer;

    if (overdue != 0) {
        finding_remedy(out,
                       "chapterctl days open %s   (if that date has really begun; otherwise "
                       "correct the clock)",
                       date_format(overdue, text));
        finding_adds(out, "HQ did not start the count for %s automatically: ", text);
    } else if (today_doubt(node) == TODAY_UNSET) {
        finding_remedy(out,
                       "timedatectl   (then correct the clock with timedatectl set-ntp true)");
    } else {
        finding_remedy(out, CLOCK_DOUBT_REMEDY);
    }
    finding_adds(out, "%s. ", today_doubt_text(node));
    if (today_by_clock() != 0)
        add_time(out);
    if (today_dissenter(node, &peer, &ahead_ms)) {
        add_dissent(node, peer, ahead_ms, out);
        finding_adds(out, " ");
    }
    /* With no peer to contradict it, the earlier run may have trusted a wrong clock. */
    if (today_doubt(node) == TODAY_BEHIND)
        return finding_is(
            out, CAUSE_CLOCK,
            "Lapsing and the deletion of old history wait until the date is confirmed. Members "
            "who have lapsed too early then become active again.");
    return finding_is(
        out, CAUSE_CLOCK,
        "Your data is safe, and you can edit members. Lapsing and the deletion of "
        "old history wait until the date is confirmed.");
}

static bool by_early_opening(struct node *node, struct finding *out)
{
    const int32_t newest = calendar_of(node)->newest;
    char text[DATE_TEXT_SIZE];

    if (newest <= today_trusted(node) + 1)
        return false;
    if (node->self->is_hq) {
        finding_remedy(out,
                       "timedatectl   (If the clock is right, do not close that date. If you "
                       "need a count, declare a later date with chapterctl days declare.)");
        return finding_is(
            out, CAUSE_CLOCK,
            "the count date %s is open, but has not begun by this machine's clock. If the "
            "clock was ahead, members were counted too early. The date cannot be counted "
            "again.",
            date_format(newest, text));
    }
    if (!today_peers_deny(node, newest))
        return false;
    finding_remedy(out, "at hq: timedatectl   (then correct the clock if it is wrong)");
    return finding_is(out, CAUSE_CLOCK,
                      "HQ has opened the count date %s, which has not begun by the clocks of "
                      "this node and its peers. This chapter will count when that date begins.",
                      date_format(newest, text));
}

/* Only its own history supports this clock, and a machine without a battery may resume from the
 * time at which it was switched off. */
static bool by_lone_dissent(struct node *node, struct finding *out)
{
    int64_t ahead_ms;
    uint32_t peer;

    if (today_is_confirmed(node) || !today_dissenter(node, &peer, &ahead_ms))
        return false;
    finding_remedy(out,
                   "timedatectl   (check the clock here and at %s, and correct the wrong one)",
                   node->feeds->peers[peer]->code);
    add_dissent(node, peer, ahead_ms, out);
    return finding_is(out, CAUSE_CLOCK,
                      " No other node shows which is right. This node continues with its own "
                      "clock, which has run steadily.");
}

bool clock_doubt_find(struct node *node, struct finding *out)
{
    if (today_is_pending(node))
        return false;
    if (today_doubt(node) != TODAY_TRUSTED)
        return by_doubt(node, out);
    return by_early_opening(node, out) || by_lone_dissent(node, out);
}

bool clock_doubt_parks(struct request *request)
{
    struct node *node = request->node;

    if (!today_is_pending(node) || turn_now(node) >= request->arrived_ms + WAIT_MS)
        return false;
    request->due_ms = turn_now(node) + RETRY_MS;
    return true;
}
