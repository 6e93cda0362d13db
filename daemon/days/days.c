/* SPDX-License-Identifier: MPL-2.0 */
/* days.c - Count this node's members on a count date, and sign the tally.
 *
 * These are separate steps because only the first is urgent.  A node counts before any member
 * can change, but signs only when it is in contact with HQ. */
#include "daemon/days/days.h"
#include "daemon/core/feed.h"
#include "daemon/core/freshness.h"
#include "daemon/days/collect.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/draft.h"
#include "daemon/days/ledger.h"
#include "daemon/days/rolls.h"
#include "daemon/days/second_result.h"
#include "daemon/io/clock.h"
#include "daemon/members/lapse.h"
#include "daemon/own/batch.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/bug.h"

#define OPENING_WAIT_MS_MAX 600000

void days_forget(struct node *node)
{
    node->days->no_drafts = false;
    node->days->settle = (struct settle){ 0 };
}

/* --- counting ----------------------------------------------------------------------------- */

static void end_count(struct node *node)
{
    node->days->phase = DAYS_RESTING;
    day_start_set_counting(node, false);
}

/* The count's provisional lapses get no draft, so they must be undone. */
static void abandon_count(struct node *node)
{
    if (node->days->phase != DAYS_RESTING)
        node->days->settle = (struct settle){ 0 };
    end_count(node);
}

static void lapsed(struct node *node, void *context, const struct lapse_result *result)
{
    (void)context;
    node->days->phase = DAYS_LAPSED;
    node->days->waiting = result->due + result->in_grace - result->lapsed;
    if (result->status != OK)
        abandon_count(node);
}

/* R23.8: linked members follow HQ's lapses, which are complete once it has opened the date. */
static bool awaits_opening(struct node *node, int32_t date)
{
    if (node->self->is_hq || !node->calendar->applications || date <= node->calendar->newest ||
        node->day_start->urgent || links_to_hq(node) == NULL)
        return false;
    if (node->days->awaited != date)
        node->days->awaited_ms = turn_now(node);
    node->days->awaited = date;
    return turn_now(node) < node->days->awaited_ms + OPENING_WAIT_MS_MAX;
}

/* R23.8: lapse expired members before counting. */
static void begin_count(struct node *node)
{
    const int32_t date = day_start_uncounted(node);
    const bool sure = calendar_is_opened(node->calendar, date) ||
                      (day_start_is_due(node) && date == day_start_coming(node));

    if (date == 0 || !(node->day_start->wanted || (sure && !restored_awaits_surplus(node))) ||
        awaits_opening(node, date)) {
        end_count(node);
        return;
    }
    if (turn_check(node, batch_seal(node)) != OK)
        return;
    node->days->provisional = !sure || date > today_begun(node);
    if (lapse_begin_day(node, BUG(COUNTED_BEFORE_LAPSES) ? 0 : date, node->days->provisional,
                        draft_writer(date, node->days->writer), lapsed) != OK)
        return;
    node->days->date = date;
    node->days->phase = DAYS_LAPSING;
    day_start_set_counting(node, true);
}

static enum status finish_count(struct node *node)
{
    struct days *days = node->days;
    uint64_t at_most_s = UINT64_MAX;
    struct ledger_entry opening;

    if (days->date <= node->day_start->last) {
        abandon_count(node);
        return OK;
    }
    end_count(node);
    /* The local clock is ahead, and this node has just seen HQ open the count date. */
    if (days->denied == days->date && clock_boot_ms() - days->denied_ms < BEAT_FRESH_MS &&
        ledger_get(node, days->date, "hq", LEDGER_FIRST, &opening) == OK)
        at_most_s = opening.record.tally.at;
    days->no_drafts = false;
    return draft_make(node, days->date, days->waiting, at_most_s, days->provisional);
}

/* --- signing ------------------------------------------------------------------------------ */

/* R23.10: sign only after HQ's hello, which would reveal that this node is an old copy. */
static bool hears_hq(struct node *node)
{
    const uint32_t peer = feeds_find_peer(node, "hq");
    const struct link *link = peer == NO_PEER ? NULL : links_to_peer(node, peer);
    const struct feed_mark *mine = feeds_own_mark(node);
    const struct replica_claim *claim;

    if (link == NULL || !link->greeted)
        return BUG(SIGNED_WITHOUT_HQ);
    claim = &node->feeds->peers[peer]->claim[node->feeds->own][TIER_FEDERATION];
    return feed_compare(claim->epoch, claim->seq, mine->epoch, mine->seq) <= 0 &&
           freshness_state(&node->feeds->list[feeds_find(node, "hq")]->replica,
                           &node->feeds->hq_beats, false, turn_now(node)) == STATE_CURRENT;
}

/* Return the count date whose tally may be signed now, or 0 if there is none. */
static int32_t owed(struct node *node)
{
    const struct calendar *calendar = calendar_of(node);

    if (node->self->is_hq) /* wait until the roster includes this turn's new chapters */
        return day_start_is_due(node) && !node->pending_work->roster_changed
                   ? day_start_coming(node)
                   : 0;
    return node->day_start->last < calendar->newest && hears_hq(node)
               ? calendar_next(calendar, node->day_start->last)
               : 0;
}

static bool sign(struct node *node)
{
    const int32_t date = owed(node);
    char text[DATE_TEXT_SIZE];
    enum status status;

    if (date == 0 || restored_awaits_surplus(node) ||
        (node->self->is_hq && date > node->day_start->confirmed &&
         today_may_be_replayed(node, date)) ||
        (status = draft_sign(node, date)) == NOT_FOUND)
        return false;
    day_start_note_room(node, status != TOO_LARGE);
    if (status == TOO_LARGE || turn_check(node, status) != OK ||
        turn_check(node, rolls_forget_old(node, date)) != OK ||
        turn_check(node, counted_lists_forget_old(node, date)) != OK)
        return false;
    log_event(LOG_NOTICE, "event=%s date=%s", node->self->is_hq ? "day_opened" : "tally_signed",
              date_format(date, text));
    return true;
}

/* --- the turn ----------------------------------------------------------------------------- */

static enum status forget_early(struct node *node)
{
    const int32_t coming = day_start_coming(node);
    struct days *days = node->days;
    struct draft_swept swept;
    enum status status;

    if (node->day_start->last >= node->calendar->newest && day_start_is_denied(node, coming)) {
        days->denied = coming;
        days->denied_ms = clock_boot_ms();
    }
    if (days->no_drafts)
        return OK;
    status = draft_sweep(node, &swept);
    days->no_drafts = !swept.left;
    if (swept.deleted)
        days->settle = (struct settle){ 0 };
    return status;
}

/* A count that is under way starts again, because it may include lapses that are undone here.
 * Edits wait, as they do for a count. */
static bool settle_lapses(struct node *node)
{
    const char *error;
    const char *remedy;

    node->days->phase = DAYS_RESTING;
    node->days->settling = signing_ready(node, &error, &remedy) == OK;
    day_start_set_counting(node, node->days->settling);
    return node->days->settling &&
           turn_check(node, settle_slice(node, &node->days->settle)) == OK;
}

static bool count_and_sign(struct node *node)
{
    const bool counted = node->days->phase == DAYS_LAPSED;
    const char *error;
    const char *remedy;

    if (node->days->phase == DAYS_LAPSING ||
        (!counted && node->days->no_drafts && !node->day_start->wanted &&
         day_start_uncounted(node) == 0))
        return false;
    if (signing_ready(node, &error, &remedy) != OK) {
        abandon_count(node);
        return false;
    }
    /* the feed may already contain the tally */
    if (node->pending_work->tallies[node->feeds->own])
        return true;
    if (counted && turn_check(node, finish_count(node)) != OK)
        return false;
    if (sign(node))
        return turn_check(node, collect_turn(node)) == OK;
    if (!counted && !node->turn->failed)
        begin_count(node);
    return counted;
}

/* Results are compared once the ledger has all that the feeds hold. */
static enum status collect(struct node *node)
{
    enum status status;

    node->days->results_due |= node->pending_work->tallies_due;
    if ((status = collect_turn(node)) != OK || !node->days->results_due ||
        node->pending_work->tallies_due)
        return status;
    status = second_result_turn(node);
    node->days->results_due = status == AGAIN;
    return status == AGAIN ? OK : status;
}

bool days_turn(struct node *node)
{
    if (node->turn->failed || turn_check(node, day_start_turn(node)) != OK ||
        turn_check(node, collect(node)) != OK || turn_check(node, forget_early(node)) != OK)
        return false;
    if (node->days->phase != DAYS_LAPSING && settle_is_due(node, &node->days->settle))
        return settle_lapses(node) || node->pending_work->tallies_due;
    if (node->days->settling) {
        node->days->settling = false;
        end_count(node);
    }
    return count_and_sign(node) || node->pending_work->tallies_due;
}

int64_t days_next_ms(struct node *node)
{
    int64_t left_ms;

    if (node->days->phase == DAYS_LAPSED || node->pending_work->tallies_due)
        return turn_now(node);
    if (!node->self->is_hq)
        return INT64_MAX;
    left_ms = date_midnight(day_start_coming(node)) * 1000 - clock_wall_ms();
    if (left_ms <= 0)
        left_ms = signing_wait_end_ms(node) - turn_now(node);
    return left_ms > 0 ? turn_now(node) + left_ms : INT64_MAX;
}
