/* SPDX-License-Identifier: MPL-2.0 */
/* list_reports.c - Encode and decode the report.  It states an age, because clocks may
 * differ.  HQ stores the same bits, with the time of the last read in place of the age. */
#include "daemon/sync/list_reports.h"
#include "daemon/records/today.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/full.h"
#include "daemon/turn/links.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"

#include <stdio.h>

#define STATE_SHIFT 12
#define STATE_MASK 0xfu
#define MINUTES_SHIFT 16
#define MINUTES_MASK 0xffffu
#define AGE_SHIFT 32
#define AGE_NEVER UINT32_MAX
#define DELAY_MAX_S 120

_Static_assert(LIST_EVERY_MAX_S / 60 <= MINUTES_MASK, "the interval must fit");

static uint64_t bits_of(struct list_report report, uint64_t seconds)
{
    return (uint64_t)report.state << STATE_SHIFT | (report.every_s + 59) / 60 << MINUTES_SHIFT |
           seconds << AGE_SHIFT;
}

static struct list_report report_of(uint64_t bits, uint64_t read_s)
{
    const uint64_t state = bits >> STATE_SHIFT & STATE_MASK;

    if (state == LIST_NONE)
        return (struct list_report){ .state = LIST_NONE };
    return (struct list_report){ state > LIST_STOPPED ? LIST_STOPPED : (enum list_state)state,
                                 (bits >> MINUTES_SHIFT & MINUTES_MASK) * 60, read_s };
}

uint64_t list_reports_flags(struct node *node)
{
    const struct list_report report = list_source_report(node);
    uint64_t age_s;

    if (report.state == LIST_NONE)
        return 0;
    age_s = list_source_age_s(node, report.read_s);
    if (report.read_s == 0 || age_s > AGE_NEVER)
        age_s = AGE_NEVER;
    return bits_of(report, age_s);
}

void list_reports_send(struct node *node)
{
    struct link *link = links_to_hq(node);

    if (link != NULL)
        link->summary.due = true;
}

static struct list_report stored_report(struct node *node, const char *code,
                                        char out_name[META_NAME_SIZE])
{
    struct store_txn *txn = turn_read(node);
    uint64_t bits = 0;

    (void)snprintf(out_name, META_NAME_SIZE, META_LIST "%s", code);
    if (txn != NULL)
        (void)turn_check(node, store_get_meta_uint(txn, out_name, &bits));
    return report_of(bits, bits >> AGE_SHIFT);
}

void list_reports_take(struct node *node, uint32_t peer, uint64_t flags)
{
    const uint64_t age_s = flags >> AGE_SHIFT;
    const uint64_t now_s = today_stamp_s(node);
    const struct list_report report =
        report_of(flags, age_s != AGE_NEVER && age_s < now_s ? now_s - age_s : 0);
    char name[META_NAME_SIZE];
    const struct list_report stored = stored_report(node, node->feeds->peers[peer]->code, name);
    /* Each message's delay shifts the time a little.  A list that was just read is news. */
    const uint64_t slack_s = age_s < DELAY_MAX_S ? age_s : DELAY_MAX_S;
    const bool is_same = report.state == stored.state && report.every_s == stored.every_s &&
                         report.read_s <= stored.read_s + slack_s &&
                         stored.read_s <= report.read_s + slack_s;
    struct store_txn *txn;

    if (!is_same && full_effect(node) == NULL && (txn = turn_write(node)) != NULL)
        (void)turn_check(node, store_put_meta_uint(txn, name, bits_of(report, report.read_s)));
}

struct list_report list_reports_of(struct node *node, uint32_t feed)
{
    const char *code = node->feeds->list[feed]->replica.feed.origin;
    const struct roster_node *place;
    struct list_report report;
    char name[META_NAME_SIZE];

    if (feed == node->feeds->own)
        return list_source_report(node);
    if (!node->self->is_hq || (place = roster_find(node, code)) == NULL ||
        place->entry.state != CHAPTER_ENROLLED)
        return (struct list_report){ .state = LIST_NONE };
    report = stored_report(node, code, name);
    if ((report.state == LIST_FRESH || report.state == LIST_INCOMPLETE) &&
        list_source_is_overdue(node, report.read_s, report.every_s))
        report.state = LIST_OVERDUE;
    return report;
}

bool list_reports_stale_on(struct node *node, uint32_t feed, int32_t date, uint64_t *out_read_s)
{
    const struct list_report report = list_reports_of(node, feed);
    const uint64_t slack_s = report.state == LIST_STOPPED ? 0 : report.every_s + DATE_SECONDS;

    *out_read_s = report.read_s;
    return report.state != LIST_NONE && report.read_s + slack_s < (uint64_t)date_midnight(date);
}
