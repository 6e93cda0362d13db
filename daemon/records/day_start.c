/* SPDX-License-Identifier: MPL-2.0 */
/* day_start.c - Work out which count dates have begun at this node.
 *
 * A count that the local clock triggers is only a draft. It is cheap, and is discarded if HQ
 * shows that it came too early. A missed count cannot be made up later, so a node counts when
 * in doubt. */
#include "daemon/records/day_start.h"
#include "daemon/io/clock.h"
#include "daemon/io/store.h"
#include "daemon/records/calendar.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/bug.h"

#include <stdio.h>
#include <string.h>

/* a heartbeat this soon after midnight may have been sent before it */
#define UNDER_WAY_MS 10000
#define DRAFTED_DAYS 400 /* how far past the latest count date a clock can trigger drafts */

/* --- news from HQ ------------------------------------------------------------------------- */

void day_start_note_drained(struct node *node)
{

    node->day_start->drained_ms = clock_boot_ms();
}

/* Check for a head that this node has passed without seeing it.  An HQ that was rolled back
 * signs such heads, in a history in which a date may be open. */
static bool names_other_history(const struct node *node, const struct beat *beat)
{
    const struct feed *feed = &node->feeds->list[feeds_find(node, "hq")]->replica.feed;
    const struct feed_mark *held = &feed->tier[TIER_FEDERATION];

    for (size_t i = 0; i < feed->head_count; i++)
        if (memcmp(feed->heads[i].hash, beat->head_hash, HASH_SIZE) == 0)
            return false;
    return beat->epoch == held->epoch && beat->seq < held->seq;
}

/* Date the heartbeat to when the queue was last empty. It may have waited in a socket since
 * then, while this process was suspended. */
void day_start_note_beat(struct node *node, const struct beat *beat, int64_t delay_ms)
{
    struct day_start *day_start = node->day_start;

    day_start->beat.at_ms = day_start->drained_ms;
    if (clock_boot_ms() - delay_ms < day_start->beat.at_ms)
        day_start->beat.at_ms = clock_boot_ms() - delay_ms;
    day_start->beat.epoch = beat->epoch;
    day_start->beat.seq = beat->seq;
    memcpy(day_start->beat.hash, beat->head_hash, HASH_SIZE);
    day_start->beat.vouches = node->links->contacts[feeds_find_peer(node, "hq")].vouches &&
                              !names_other_history(node, beat);
}

/* Check whether HQ has sent a heartbeat recently. */
static bool hears_hq(const struct node *node)
{
    const int64_t at_ms = node->day_start->beat.at_ms;

    return at_ms != 0 && clock_boot_ms() - at_ms < BEAT_FRESH_MS;
}

/* R23.7 */
bool day_start_is_denied(struct node *node, int32_t date)
{
    const struct day_start *day_start = node->day_start;
    const struct feed *feed;
    const struct feed_mark *held;

    if (date <= calendar_of(node)->newest)
        return false;
    if (today_doubt(node) != TODAY_TRUSTED && today_peers_deny(node, date))
        return true;
    if (!hears_hq(node))
        return false;
    feed = &node->feeds->list[feeds_find(node, "hq")]->replica.feed;
    held = &feed->tier[TIER_FEDERATION];
    /* After a fork, the heartbeat may name another history, in which the date is open. */
    if (feed->freeze != FREEZE_NONE ||
        feed_contradicts(feed, day_start->beat.epoch, day_start->beat.seq,
                         day_start->beat.hash) != NULL)
        return false;
    return day_start->beat.vouches && held->epoch == day_start->beat.epoch &&
           held->seq >= day_start->beat.seq &&
           day_start->beat.at_ms + clock_wall_ms() - clock_boot_ms() >=
               date_midnight(date) * 1000 + UNDER_WAY_MS;
}

/* --- this node's progress ----------------------------------------------------------------- */

enum status day_start_load(struct node *node, struct store_txn *txn)
{
    struct day_start *day_start = node->day_start;
    uint64_t owed = 0;
    uint64_t since = 0;
    enum status status;

    if ((status = store_get_meta_uint(txn, META_DAYS_OWED, &owed)) != OK ||
        (status = store_get_meta_uint(txn, META_DAYS_SINCE, &since)) != OK)
        return status;
    if (owed > DATE_MAX + 1 || since > DATE_MAX)
        return STORE_DAMAGED;
    day_start->known = owed != 0;
    day_start->last = day_start->known ? (int32_t)owed - 1 : 0;
    day_start->since = (int32_t)since;
    if (day_start->drained_ms == 0)
        day_start->drained_ms = clock_boot_ms();
    return OK;
}

static enum status put_date(struct node *node, const char *name, int32_t date)
{
    if (turn_write(node) == NULL)
        return node->turn->error;
    return store_put_meta_uint(&node->turn->txn, name, (uint64_t)date);
}

static enum status set_last(struct node *node, int32_t date)
{
    node->day_start->known = true;
    node->day_start->last = date;
    return put_date(node, META_DAYS_OWED, date + 1);
}

enum status day_start_pass(struct node *node, int32_t date)
{
    return node->day_start->known && date > node->day_start->last ? set_last(node, date) : OK;
}

/* Check whether to restart tracking from today. Until HQ opens a count date, the local clock
 * alone sets the start, and it may have been ahead in an earlier run. */
static bool begins_anew(struct node *node, int32_t today)
{
    const int32_t since = node->day_start->since;

    if (today == 0 || today == since)
        return false;
    return since == 0 || (today < since && today_trusted(node) != 0);
}

/* R23.10: A node never signs counts for dates before it began to track them. */
enum status day_start_turn(struct node *node)
{
    struct day_start *day_start = node->day_start;
    const int32_t newest = calendar_of(node)->newest;
    enum status status;

    if (!day_start->known && signing_roster_missing(node))
        return OK;
    if ((!day_start->known || (node->self->is_hq && day_start->last != newest)) &&
        (status = set_last(node, newest)) != OK)
        return status;
    if (newest != 0 || !begins_anew(node, today_by_clock()))
        return OK;
    day_start->since = today_by_clock();
    return put_date(node, META_DAYS_SINCE, day_start->since);
}

/* Return the date after which the local clock may begin count dates. */
static int32_t base_of(struct node *node)
{
    const int32_t newest = calendar_of(node)->newest;

    return newest != 0 ? newest : node->day_start->since;
}

int32_t day_start_coming(struct node *node)
{
    const int32_t base = base_of(node);

    return base == 0 ? 0 : calendar_next(node->calendar, base);
}

/* --- what must be counted ----------------------------------------------------------------- */

const char *day_start_draft_name(int32_t date, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_DRAFT "%s", date_format(date, text));
    return out;
}

static bool is_counted(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE];
    struct slice value;

    return turn_read(node) != NULL &&
           store_get_meta(&node->turn->txn, day_start_draft_name(date, name), &value) == OK;
}

/* Return the last date that the local clock may begin. Lapses for a date after the coming count
 * date would falsify that count, so HQ goes no further once its clock has jumped. */
static int32_t last_by_clock(struct node *node)
{
    const int32_t last = base_of(node) + DRAFTED_DAYS;
    const int32_t begun = today_begun(node);

    if (node->self->is_hq && today_doubt(node) == TODAY_JUMPED)
        return day_start_coming(node);
    /* A clock this far ahead is almost surely wrong, and its counts would lapse everyone. */
    return begun != 0 && begun < last && today_by_clock() > begun + DRAFTED_DAYS ? begun : last;
}

/* R23.6 */
int32_t day_start_uncounted(struct node *node)
{
    const int32_t base = base_of(node);
    const struct calendar *calendar = node->calendar;
    int32_t date = node->day_start->last;

    if (!node->day_start->known || base == 0)
        return 0;
    /* HQ may yet open the date on which this chapter began to track count dates. */
    if (calendar->newest == 0 && date < base)
        date = node->self->is_hq ? base : base - 1;
    do {
        date = calendar_next(calendar, date);
        if (date <= calendar->newest && today_trusted(node) != 0 &&
            today_peers_deny(node, date))
            return 0;
        if (date > calendar->newest && (date > today_by_clock() || date > last_by_clock(node) ||
                                        day_start_is_denied(node, date)))
            return 0;
    } while (is_counted(node, date));
    return date;
}

void day_start_set_counting(struct node *node, bool counting)
{
    node->day_start->counting = counting;
    node->day_start->wanted = node->day_start->urgent = false;
}

bool day_start_holds_lapses(struct node *node, int32_t date)
{
    const int32_t uncounted = day_start_uncounted(node);
    const bool holds = uncounted != 0 && uncounted <= date;

    node->day_start->wanted |= holds;
    return holds || node->day_start->counting;
}

bool day_start_holds(struct node *node)
{
    if (day_start_holds_lapses(node, DATE_MAX))
        return !BUG(CHANGED_BEFORE_COUNT);
    node->day_start->edited_ms = clock_boot_ms();
    return false;
}

uint64_t day_start_edited_s(struct node *node)
{
    const uint64_t now_s = today_is_guess(node) ? clock_wall_s() : today_stamp_s(node);
    const uint64_t ago_s = (uint64_t)(clock_boot_ms() - node->day_start->edited_ms) / 1000;

    return node->day_start->edited_ms != 0 && now_s > ago_s ? now_s - ago_s : 0;
}

/* R23.9 */
int32_t day_start_lapse_date(struct node *node, int32_t today)
{
    const int32_t coming = day_start_coming(node);
    const int32_t begun = today_begun(node);

    if (today > begun)
        today = begun;
    if (coming == 0 || coming > today || node->self->is_hq)
        return today;
    return hears_hq(node) && node->day_start->beat.vouches ? coming - 1 : today;
}

/* --- HQ's clock --------------------------------------------------------------------------- */

bool day_start_vouches(struct node *node)
{
    return node->self->is_hq && !node->day_start->no_room && today_trusted(node) != 0 &&
           today_trusted(node) >= base_of(node);
}

/* R23.5 */
bool day_start_awaits_opening(struct node *node)
{
    const int32_t coming = node->self->is_hq ? day_start_coming(node) : 0;

    return coming != 0 && coming <= today_by_clock();
}

bool day_start_is_due(struct node *node)
{
    return day_start_awaits_opening(node) &&
           (day_start_coming(node) <= node->day_start->confirmed || today_trusted(node) != 0);
}

void day_start_confirm(struct node *node, int32_t date)
{
    node->day_start->confirmed = date;
    /* Trust the clock again only if it would open no further date than the confirmed one. */
    if (calendar_next(calendar_of(node), date) > today_by_clock())
        today_confirm(node);
}

void day_start_note_room(struct node *node, bool has_room)
{
    node->day_start->no_room = !has_room;
}
