/* SPDX-License-Identifier: MPL-2.0 */
/* clock_doubt.c - Put the verdict of records/today.c into words, with a remedy. */
#include "daemon/control/diagnosis/clock_doubt.h"
#include "daemon/control/diagnosis/finding.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/date.h"

#include <stdlib.h>

static void add_dissent(struct node *node, uint32_t peer, int64_t ahead_ms, struct finding *out)
{
    char span[SPAN_SIZE];

    finding_adds(out, "The clock of %s is about %s %s this machine's clock.",
                 node->feeds->peers[peer]->code, finding_span(llabs(ahead_ms), span),
                 ahead_ms > 0 ? "ahead of" : "behind");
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
        finding_adds(out, "It shows %s. ", date_format(today_by_clock(), text));
    if (today_dissenter(node, &peer, &ahead_ms)) {
        add_dissent(node, peer, ahead_ms, out);
        finding_adds(out, " ");
    }
    return finding_is(
        out, CAUSE_CLOCK,
        "Your data is safe, and you can edit members. Lapsing and the deletion of "
        "old history wait until the date is confirmed.");
}

static bool by_early_opening(struct node *node, struct finding *out)
{
    const int32_t newest = calendar_of(node)->newest;
    char text[DATE_TEXT_SIZE];

    if (newest <= today_trusted(node) + 1 || !today_peers_deny(node, newest))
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
