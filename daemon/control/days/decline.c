/* SPDX-License-Identifier: MPL-2.0 */
/* decline.c - Compare each participant's count with those of the year before.
 *
 * The previous count alone is not enough.  Members who lapse in January are already missing
 * from the count of 1 February, which nobody looks at. */
#include "daemon/control/days/decline.h"
#include "daemon/days/homes.h"
#include "daemon/days/ledger.h"
#include "daemon/records/calendar.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"

#include <string.h>
#include <sys/param.h>

#define SHRANK_MONTHS 12
#define LAPSED_MONTHS 3
#define LAPSED_FEW 5

/* A participant's figures on one date. */
struct size {
    bool known;
    uint32_t members[KINDS]; /* by home */
    /* The records whose renewals that node enters: HQ's own, or a chapter's unlinked ones. */
    uint64_t active, ended;
    uint32_t lapsed[KINDS];
    uint32_t expired[KINDS]; /* in their grace period */
};

static uint32_t excess(uint64_t more, uint64_t less)
{
    return more > less ? (uint32_t)MIN(more - less, UINT32_MAX) : 0;
}

static uint32_t unlinked(const struct tally_record *record, int kind, enum member_status status)
{
    return excess(record->figures.by_status[kind][status - 1],
                  record->linked.by_status[kind][status - 1]);
}

static enum status read_size(struct node *node, const struct day *day,
                             const struct homes *homes, const char *code, struct size *out)
{
    const size_t index = ledger_index_of(day, code);
    const uint32_t feed = feeds_find(node, code);
    struct ledger_entry entry;
    enum ledger_slot slot;
    enum status status;

    *out = (struct size){ .known = false };
    if (index == day->result.count || feed == NO_PEER)
        return OK;
    if ((status = ledger_get_counting(node, day, index, &entry, &slot)) != OK)
        return status == NOT_FOUND ? OK : status;
    out->known = true;
    out->active = breakdown_sum(&entry.record.claimed, HQ_LINK_NONE, out->members).active;
    for (int kind = 0; kind < KINDS; kind++) {
        out->members[kind] += (uint32_t)homes->moved[feed][kind];
        out->lapsed[kind] = unlinked(&entry.record, kind, MEMBER_LAPSED);
        /* A chapter whose lapses wait is named for that. */
        for (size_t i = 0; i < entry.record.claimed.count && entry.record.past_grace == 0; i++)
            out->expired[kind] +=
                breakdown_line_part(&entry.record.claimed.lines[i], kind, HQ_LINK_NONE).expired;
        out->ended += (uint64_t)out->lapsed[kind] + unlinked(&entry.record, kind, MEMBER_LEFT);
    }
    return OK;
}

/* Divide `count` among the kinds, each of which takes at most what it has in `more` beyond
 * `less`. */
static void divide(uint64_t count, const uint32_t more[KINDS], const uint32_t less[KINDS],
                   uint32_t out[KINDS])
{
    for (int kind = 0; kind < KINDS; kind++) {
        out[kind] = (uint32_t)MIN(count, excess(more[kind], less[kind]));
        count -= out[kind];
    }
}

static uint64_t net_loss(const char *code, const struct size *then, const struct size *now)
{
    const uint64_t loss = excess(kinds_sum(then->members), kinds_sum(now->members));

    if (strcmp(code, "hq") != 0)
        return loss;
    /* HQ has not lost the members who have found a home in a chapter. */
    return MIN(loss, MAX(excess(then->active, now->active), excess(now->ended, then->ended)));
}

/* Replace `out` if the earlier count shows more.  The counts come newest first. */
static void compare(const char *code, const struct size *then, const struct size *now,
                    int32_t since, bool is_recent, struct decline *out)
{
    const uint64_t before = kinds_sum(then->members);
    const uint64_t loss = net_loss(code, then, now);
    const uint64_t lapsed =
        MIN(then->active, excess(kinds_sum(now->lapsed), kinds_sum(then->lapsed)));

    if (4 * loss > before && (out->reason != DECLINE_SHRANK || before > out->before)) {
        *out = (struct decline){ DECLINE_SHRANK, since, before, kinds_sum(now->members), {} };
        divide(loss, then->members, now->members, out->lost);
    } else if (is_recent && lapsed > LAPSED_FEW && 4 * lapsed > then->active &&
               out->reason != DECLINE_SHRANK && lapsed > kinds_sum(out->lost)) {
        *out = (struct decline){ DECLINE_LAPSED, since, before, kinds_sum(now->members), {} };
        divide(lapsed, now->lapsed, then->lapsed, out->lost);
    }
}

/* All members of a new chapter can lapse before its first count. */
static void check_empty(const struct size *now, struct decline *out)
{
    if (out->reason != DECLINE_NONE || now->active + kinds_sum(now->members) != 0 ||
        kinds_sum(now->lapsed) <= LAPSED_FEW)
        return;
    out->reason = DECLINE_LAPSED;
    memcpy(out->lost, now->lapsed, sizeof out->lost);
}

static enum status compare_with(struct node *node, const struct day *day,
                                const struct size *sizes, int32_t since, struct decline *out)
{
    const bool is_recent = since >= year_add_months(day->result.terms.date, -LAPSED_MONTHS);
    struct ledger_day earlier;
    struct homes homes;
    struct size then;
    enum status status = ledger_get_day(node, since, &earlier);

    if (status != OK)
        return status;
    homes_on_date(node, &earlier.day, &homes);
    for (size_t i = 0; i < day->result.count && status == OK; i++) {
        const char *code = day->tallies[i].code;

        status = read_size(node, &earlier.day, &homes, code, &then);
        if (then.known && sizes[i].known)
            compare(code, &then, &sizes[i], since, is_recent, &out[i]);
    }
    return status;
}

enum status decline_find(struct node *node, const struct day *day, struct decline *out)
{
    const struct calendar *calendar = calendar_of(node);
    const int32_t date = day->result.terms.date;
    struct size sizes[ORIGINS_MAX];
    struct homes homes;
    enum status status = OK;

    homes_on_date(node, day, &homes);
    for (size_t i = 0; i < day->result.count && status == OK; i++) {
        const struct roster_node *place = roster_find(node, day->tallies[i].code);

        out[i] = (struct decline){ .reason = DECLINE_NONE };
        status = read_size(node, day, &homes, day->tallies[i].code, &sizes[i]);
        /* Those in their grace period lose as much on this date as if they had lapsed. */
        for (int kind = 0; kind < KINDS && day->result.terms.paid_up; kind++)
            sizes[i].lapsed[kind] += sizes[i].expired[kind];
        /* The members of a dissolved chapter are meant to leave it. */
        sizes[i].known &= place == NULL || place->entry.dissolved == 0;
    }
    for (size_t at = calendar->count; at > 0 && status == OK; at--) {
        const struct calendar_day *earlier = &calendar->list[at - 1];

        if (!earlier->opened || earlier->date >= date)
            continue;
        status = compare_with(node, day, sizes, earlier->date, out);
        if (earlier->date <= year_add_months(date, -SHRANK_MONTHS))
            break;
    }
    for (size_t i = 0; i < day->result.count && status == OK; i++)
        if (sizes[i].known)
            check_empty(&sizes[i], &out[i]);
    return status;
}
