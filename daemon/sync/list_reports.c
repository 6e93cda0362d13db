/* SPDX-License-Identifier: MPL-2.0 */
/* list_reports.c - Encode and decode the report.  It states an age, because clocks may
 * differ. */
#include "daemon/sync/list_reports.h"
#include "daemon/records/today.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"

#define STATE_SHIFT 12
#define STATE_MASK 0xfu
#define MINUTES_SHIFT 16
#define MINUTES_MASK 0xffffu
#define AGE_SHIFT 32
#define AGE_NEVER UINT32_MAX

_Static_assert(LIST_EVERY_MAX_S / 60 <= MINUTES_MASK, "the interval must fit");

uint64_t list_reports_flags(struct node *node)
{
    const struct list_report report = list_source_report(node);
    uint64_t age_s;

    if (report.state == LIST_NONE)
        return 0;
    age_s = list_source_age_s(node, report.read_s);
    if (report.read_s == 0 || age_s > AGE_NEVER)
        age_s = AGE_NEVER;
    return (uint64_t)report.state << STATE_SHIFT | (report.every_s + 59) / 60 << MINUTES_SHIFT |
           age_s << AGE_SHIFT;
}

void list_reports_send(struct node *node)
{
    struct link *link = links_to_hq(node);

    if (link != NULL)
        link->summary.due = true;
}

void list_reports_take(struct node *node, uint32_t peer, uint64_t flags)
{
    struct list_report *report = &node->list_reports->of[peer];
    const uint64_t state = flags >> STATE_SHIFT & STATE_MASK;
    const uint64_t age_s = flags >> AGE_SHIFT;
    uint64_t now_s;

    report->state = state > LIST_STOPPED ? LIST_STOPPED : (enum list_state)state;
    if (report->state == LIST_NONE)
        return;
    now_s = today_stamp_s(node);
    report->every_s = (flags >> MINUTES_SHIFT & MINUTES_MASK) * 60;
    report->read_s = age_s != AGE_NEVER && age_s < now_s ? now_s - age_s : 0;
}

struct list_report list_reports_of(struct node *node, uint32_t feed)
{
    const char *code = node->feeds->list[feed]->replica.feed.origin;
    const struct roster_node *place;
    struct list_report report;
    uint32_t peer;

    if (feed == node->feeds->own)
        return list_source_report(node);
    if (!node->self->is_hq || (peer = feeds_find_peer(node, code)) == NO_PEER ||
        (place = roster_find(node, code)) == NULL || place->entry.state != CHAPTER_ENROLLED)
        return (struct list_report){ .state = LIST_NONE };
    report = node->list_reports->of[peer];
    if ((report.state == LIST_FRESH || report.state == LIST_INCOMPLETE) &&
        list_source_is_overdue(node, report.read_s, report.every_s))
        report.state = LIST_OVERDUE;
    return report;
}
