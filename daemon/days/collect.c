/* SPDX-License-Identifier: MPL-2.0 */
/* collect.c - Copy tallies from the feeds into the ledger.
 *
 * Tallies are looked up by id.  So it does not matter whether they arrived in an event or a
 * snapshot, or before or after HQ opened the count date. */
#include "daemon/days/collect.h"
#include "daemon/days/compare.h"
#include "daemon/days/counted_lists.h"
#include "daemon/days/home_notes.h"
#include "daemon/days/ledger.h"
#include "daemon/days/mergers.h"
#include "daemon/days/rolls.h"
#include "daemon/days/shares.h"
#include "daemon/days/stand_in.h"
#include "daemon/records/calendar.h"
#include "daemon/records/census.h"
#include "daemon/records/day_start.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/damage.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"
#include "proto/bug.h"
#include "proto/members/tally.h"

#include <string.h>

/* The work allowed per turn, in rows, and the cost of checking one tally's signature. */
#define WORK_MAX (8 * (uint64_t)ROWS_PER_SLICE)
#define WORK_OF_TALLY 256

static bool key_is_good(const struct node *node, const char *origin,
                        const struct tally_record *record)
{
    const struct tally *tally = &record->tally;

    if (tally_verify(record->envelope, tally->key) != OK)
        return false;
    if (strcmp(origin, "hq") == 0)
        return hq_keys_have(node, tally->key);
    /* The roster forgets old keys.  The feed already proves who wrote the tally, so only HQ,
     * which builds the result, needs to check the key. */
    return !node->self->is_hq || roster_signed(node, origin, tally->epoch, tally->seq,
                                               record->envelope, tally_verify);
}

/* R23.11 */
static enum status judge(struct node *node, const char *origin, const char *code, int32_t date,
                         const struct store_row *row, struct comparison *out)
{
    const struct roster_node *place = roster_find(node, code);
    const uint32_t feed = feeds_find(node, code);
    struct tally_record record;
    enum status status = OK;

    *out = (struct comparison){ .verdict = VERDICT_NOT_HELD };
    if (tally_record_read(row->value[TIER_FEDERATION], &record) != OK ||
        memcmp(record.tally.federation, node->self->federation, HASH_SIZE) != 0 ||
        strcmp(record.tally.code, code) != 0 || record.tally.date != date)
        out->verdict = VERDICT_MALFORMED;
    else if (!key_is_good(node, origin, &record))
        out->verdict = VERDICT_WRONG_KEY;
    else if (feed != NO_PEER)
        status = compare_tally(node, feed, &record, out);
    if (status != OK || strcmp(origin, code) != 0 || out->verdict >= VERDICT_DIFFERENT)
        return status;
    /* A tally that cannot be compared must at least be plausible. */
    if (feed_compare(record.tally.epoch, record.tally.seq,
                     feeds_mark(node, feed, TIER_FEDERATION)->epoch,
                     row->seq[TIER_FEDERATION]) >= 0)
        out->verdict = VERDICT_MALFORMED;
    else if (out->verdict == VERDICT_NOT_HELD && place != NULL &&
             place->entry.records_max != 0 &&
             kinds_sum(record.tally.active) > place->entry.records_max)
        out->verdict = VERDICT_TOO_LARGE;
    return OK;
}

/* R23.12: find the ledger slot for a tally.  Returns NOT_FOUND and sets `*slot` if the tally
 * has to be stored, or OK if it does not. */
static enum status find_slot(struct node *node, int32_t date, const char *code,
                             struct slice value, enum ledger_slot *slot)
{
    struct ledger_entry kept;
    const enum status status = ledger_get(node, date, code, *slot, &kept);

    if (status != OK || *slot != LEDGER_FIRST || slice_equal(kept.value, value))
        return status;
    if (BUG(LATER_TALLY_COUNTS))
        return NOT_FOUND;
    *slot = LEDGER_SECOND;
    return ledger_get(node, date, code, *slot, &kept);
}

/* Finish this node's count, whether it has just signed the tally or fetched it back after a
 * restore.  Only now is it certain to know who may vote (R23.19): it may have been offline from
 * before HQ declared that until after the count. */
static enum status finish_own(struct node *node, int32_t date)
{
    struct ledger_entry own;
    struct ledger_day held;
    enum status status;

    if ((status = ledger_get(node, date, node->self->code, LEDGER_FIRST, &own)) != OK ||
        (status = ledger_get_day(node, date, &held)) != OK ||
        (status = rolls_leave_voters(node, &own.record, &held.day.result.terms)) != OK)
        return status;
    return day_start_pass(node, date);
}

static enum status collect_tally(struct node *node, const char *origin, const char *code,
                                 int32_t date, uint64_t *work)
{
    enum ledger_slot slot = strcmp(origin, code) == 0 ? LEDGER_FIRST : LEDGER_BY_HQ;
    struct comparison comparison;
    char text[DATE_TEXT_SIZE];
    struct store_row row;
    enum status status = calendar_get_row(node, RECORD_TALLY, origin, code, date, &row);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    if ((status = find_slot(node, date, code, row.value[TIER_FEDERATION], &slot)) !=
            NOT_FOUND ||
        (status = judge(node, origin, code, date, &row, &comparison)) != OK ||
        (status =
             ledger_put(node, date, code, slot, row.value[TIER_FEDERATION], &comparison)) != OK)
        return status;
    *work += WORK_OF_TALLY + comparison.changed;
    if (slot == LEDGER_SECOND || comparison.verdict == VERDICT_DIFFERENT) {
        (void)date_format(date, text);
        log_event(LOG_WARNING, "event=%s feed=%s date=%s remedy=\"chapterctl days show %s\"",
                  slot == LEDGER_SECOND ? "second_tally" : "tally_differs", code, text, text);
    }
    return slot == LEDGER_FIRST && strcmp(code, node->self->code) == 0 ? finish_own(node, date)
                                                                       : OK;
}

/* Collect what HQ's feed holds for a count date, apart from the opening tally. */
static enum status collect_day(struct node *node, int32_t date, uint64_t *work)
{
    struct ledger_day held;
    enum status status;

    if ((status = ledger_keep_result(node, date)) != OK ||
        (status = ledger_get_day(node, date, &held)) != OK ||
        (status = shares_collect(node, &held.day.result.shares)) != OK)
        return status;
    for (size_t i = 0; i < held.day.result.count && status == OK; i++) {
        const char *code = held.day.tallies[i].code;

        if (strcmp(code, "hq") == 0)
            continue;
        if (held.day.closed)
            status = collect_tally(node, "hq", code, date, work);
        else if (node->self->is_hq && *work < WORK_MAX &&
                 !damage_in_copy(node, feeds_find(node, code)) &&
                 (status = stand_in_make(node, &held.day, i, work)) == OK)
            status = counted_lists_make(node, &held.day, i, work);
    }
    return status;
}

/* HQ: Note whom a feed's tally counts.  Its own feed has the opening, which a restored HQ may
 * get after the tallies. */
static enum status note_counted(struct node *node, int32_t date, const char *origin,
                                uint64_t *work)
{
    struct ledger_day held;
    enum status status = ledger_get_day(node, date, &held);
    const size_t index = ledger_index_of(&held.day, origin);

    if (status == OK)
        status = counted_lists_make(node, &held.day, index, work);
    for (size_t i = 0; i < held.day.result.count && status == OK; i++)
        if (i == index || strcmp(origin, "hq") == 0)
            status = mergers_follow(node, &held.day, i);
    return status == OK && *work < WORK_MAX ? home_notes_follow(node, &held.day, index, work)
                                            : status;
}

static enum status collect_feed(struct node *node, uint32_t feed, uint64_t *work)
{
    const char *origin = node->feeds->list[feed]->stored.origin;
    enum status status = OK;

    /* The other chapters' counts must not wait for a repair, which schedules this again. */
    if (node->self->is_hq && damage_in_copy(node, feed)) {
        node->pending_work->tallies[feed] = false;
        return OK;
    }
    for (size_t i = node->calendar->count; i > 0 && status == OK; i--) {
        const struct calendar_day *day = &node->calendar->list[i - 1];

        if (*work >= WORK_MAX)
            return OK;
        if (day->opened &&
            (status = collect_tally(node, origin, origin, day->date, work)) == OK &&
            strcmp(origin, "hq") == 0)
            status = collect_day(node, day->date, work);
        if (status == OK && node->self->is_hq && day->opened)
            status = note_counted(node, day->date, origin, work);
    }
    node->pending_work->tallies[feed] = *work >= WORK_MAX;
    return status;
}

enum status collect_turn(struct node *node)
{
    uint64_t work = 0;
    enum status status;

    (void)calendar_of(node);
    /* Keys are validated against the roster, which a chapter reloads only after the turn. */
    if (!node->pending_work->tallies_due ||
        (node->pending_work->roster_changed && !node->self->is_hq))
        return OK;
    /* After this flush, comparisons write nothing, so the rows that were read stay valid. */
    status = census_flush(node);
    for (uint32_t i = 0; i < node->feeds->replica.feed_count && status == OK; i++)
        if (node->pending_work->tallies[i])
            status = collect_feed(node, i, &work);
    node->pending_work->tallies_due = work >= WORK_MAX;
    return status;
}
