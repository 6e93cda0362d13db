/* SPDX-License-Identifier: MPL-2.0 */
/* audit.c - Schedule the audit's passes, and run their stages in slices. */
#include "daemon/audit/audit.h"
#include "daemon/audit/items.h"
#include "daemon/audit/member_checks.h"
#include "daemon/audit/state.h"
#include "daemon/audit/trail_checks.h"
#include "daemon/gate/trail.h"
#include "daemon/members/imports.h"
#include "daemon/records/fingerprint.h"
#include "daemon/records/today.h"
#include "daemon/transfers/departures.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/pending_work.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define SLICE_WORK 1024            /* records read in one turn */
#define SLICE_PAUSE_MS 4           /* unless a request is waiting */
#define SETTLE_MS 1000             /* related changes of other feeds arrive meanwhile */
#define SETTLE_MAX_MS (10 * 60000) /* the longest wait for a series of changes to end */
#define WORK_PER_PAUSE_MS 20

/* --- transferred members whom an import has added again ----------------------------------- */

/* Versions before 0.3 allowed that.  Only this chapter's history links the two records, and
 * shows that no person chose to enter the second one.  The entries are read oldest first. */

#define CANDIDATES_MAX 32 /* bounds the work for an address that very many members share */

/* A number in the place of a key or an id. */
#define AS_ID(number) ((const uint8_t *)(const uint64_t[2]){ number })

static void compare(struct node *node, const uint8_t id[ID_SIZE],
                    const struct fingerprint *person, uint64_t key)
{
    struct audit_item suspect = items_make(AUDIT_MEMBER_TWICE, node->feeds->own, id);
    const struct id_entry *found = NULL;

    for (int i = 0; i < CANDIDATES_MAX && (found = id_table_next(&node->audit->pass.released,
                                                                 AS_ID(key), found)) != NULL;
         i++) {
        struct store_history_entry stored;
        struct history_entry release;
        uint64_t number;

        memcpy(&number, found->id, sizeof number);
        if (store_next_history(&node->turn->txn, number - 1, &stored) != OK ||
            !history_read(stored.value, &release))
            continue;
        const struct fingerprint mover = fingerprint_of(node, release.before);

        memcpy(suspect.other, release.id, ID_SIZE);
        suspect.relisted = true;
        if (fingerprint_compare(person, &mover) == FINGERPRINT_SAME)
            items_suspect(node->audit, suspect);
    }
}

static void relisted_read_history(struct node *node, const struct store_history_entry *stored)
{
    struct id_table *released = &node->audit->pass.released;
    struct slice values[TIERS_ALL];
    struct history_entry entry;
    struct import_mark mark;

    if (!history_read(stored->value, &entry))
        return;
    const bool leaves = history_may_be_release(&entry);

    if (!leaves &&
        (released->count == 0 || !import_mark_read(&entry, &mark) || mark.bulk ||
         mark.kind != MARK_ADDED || !typed_records_get_member(node, entry.id, values)))
        return;
    const struct fingerprint person = fingerprint_of(node, leaves ? entry.before : values);
    const uint64_t keys[] = { person.keys[FINGERPRINT_NUMBER], person.keys[FINGERPRINT_EMAIL] };

    for (size_t i = 0; i < COUNT_OF(keys); i++)
        if (!leaves)
            compare(node, entry.id, &person, keys[i]);
        else if (keys[i] != 0)
            items_index(node->audit, released, AS_ID(keys[i]), AS_ID(stored->number));
}

/* --- the stages, which take one step in a feed and return false at its end ---------------- */

static bool checks_fields(const struct node *node, uint32_t feed)
{
    return (node->self->is_hq || feed == node->feeds->own) &&
           !node->feeds->list[feed]->replica.revoked;
}

static bool scan_rows(struct node *node, struct audit_pass *pass)
{
    const struct store_feed *stored = &node->feeds->list[pass->feed]->stored;
    const bool fields = checks_fields(node, pass->feed);
    const bool trails = trail_checks_apply(node, pass->feed);
    const uint64_t limit = pass->work + SLICE_WORK;
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    struct change row;

    if (!(fields || trails) || stored->tier[TIER_FEDERATION].generation == 0 ||
        store_cursor_open(&node->turn->txn, stored->tier[TIER_FEDERATION].generation,
                          TIERS_BOTH, pass->at, &cursor) != OK)
        return false;
    for (; pass->work < limit; pass->work++) {
        if (store_cursor_next(&cursor, &row) != OK)
            return false;
        pass->at = row.seq;
        if (row.type != RECORD_MEMBER || !(row.tiers & TIERS_FEDERATION) ||
            value_is_removal(row.value[TIER_FEDERATION]))
            continue;
        if (trails)
            trail_checks_scan(node, pass->feed, row.id);
        if (fields && (row.tiers == TIERS_BOTH ||
                       typed_records_get(node, pass->feed, RECORD_MEMBER, row.id, &row)))
            member_checks_scan(node, pass->feed, &row);
    }
    return true;
}

static bool scan_feed(struct node *node, struct audit_pass *pass)
{
    if (!pass->begun) {
        if (!pass->scans || !node->pending_work->audit[pass->feed])
            return false;
        node->pending_work->audit[pass->feed] = false;
        items_done(&node->audit->suspects[pass->feed]);
        pass->has_movers |= pass->feed == node->feeds->own &&
                            !typed_records_none(node, pass->feed, RECORD_DEPARTURE);
    }
    return scan_rows(node, pass);
}

static bool read_history(struct node *node, struct audit_pass *pass)
{
    struct store_history_entry entry;

    pass->scan_work = pass->work;
    if (pass->feed != node->feeds->own || (pass->lapsed.count == 0 && !pass->has_movers) ||
        store_next_history(&node->turn->txn, pass->at, &entry) != OK)
        return false;
    pass->at = entry.number;
    member_checks_read_history(node, &entry);
    relisted_read_history(node, &entry);
    return true;
}

static bool judge_transfer(struct node *node, struct audit_pass *pass)
{
    struct change record;

    if (!pass->begun)
        pass->records = typed_records_of(node, pass->feed, RECORD_TRANSFER);
    if (!typed_records_next(&pass->records, &record))
        return false;
    trail_checks_transfer(node, pass->feed, &record);
    return true;
}

static bool judge_departure(struct node *node, struct audit_pass *pass)
{
    struct trail_stop later;
    struct change record;
    uint8_t member[ID_SIZE];

    if (!pass->begun)
        pass->records = typed_records_of(node, pass->feed, RECORD_DEPARTURE);
    if ((!node->self->is_hq && pass->feed != node->feeds->own) ||
        !typed_records_next(&pass->records, &record))
        return false;
    if (trail_read_departure(&record, member, &later) &&
        departures_is_lost(node, pass->feed, member)) {
        struct audit_item item = items_make(AUDIT_MEMBER_LOST, pass->feed, member);

        item.miscounted = true;
        items_report(node->audit, item);
    }
    return true;
}

static bool judge_suspect(struct node *node, struct audit_pass *pass)
{
    const struct audit_list *suspects = &node->audit->suspects[pass->feed];
    const size_t index = (size_t)pass->at++;
    struct change member;

    if (index >= suspects->count)
        return false;
    const struct audit_item *suspect = &suspects->items[index];

    if (!typed_records_get(node, pass->feed, RECORD_MEMBER, suspect->id, &member))
        return true;
    if (suspect->rule == AUDIT_MEMBER_TWICE || suspect->rule == AUDIT_ERASED_PRESENT)
        trail_checks_judge(node, pass->feed, index);
    else if (checks_fields(node, pass->feed))
        member_checks_judge(node, *suspect, &member);
    return true;
}

typedef bool audit_stage(struct node *node, struct audit_pass *pass);

static audit_stage *const stages[] = { scan_feed, read_history, judge_transfer, judge_departure,
                                       judge_suspect };

#define STAGES COUNT_OF(stages)

/* --- the pass ----------------------------------------------------------------------------- */

static void mark_all(struct node *node)
{
    for (uint32_t feed = 0; feed < node->feeds->replica.feed_count; feed++)
        pending_work_audit(node, feed);
}

static void pass_done(struct audit_pass *pass)
{
    id_table_done(&pass->numbers);
    id_table_done(&pass->lapsed);
    id_table_done(&pass->released);
    id_table_done(&pass->moving);
    id_table_done(&pass->people);
    id_table_done(&pass->reported);
    items_done(&pass->findings);
    memset(pass, 0, sizeof *pass);
}

static int64_t scan_due_ms(const struct audit *audit)
{
    return MAX(audit->scan_at_ms, audit->settling.until_ms);
}

static void begin_pass(struct node *node, struct audit *audit)
{
    struct audit_pass *pass = &audit->pass;

    pass->stage = 1;
    pass->hurried = audit->asked;
    if (audit->asked)
        mark_all(node);
    pass->scans = audit->asked || turn_now(node) >= scan_due_ms(audit);
    if (pass->scans) {
        node->pending_work->audit_due = false;
        audit->settling = (struct settling){ .begun = false };
    }
    audit->asked = false;
    audit->again_ms = 0;
    audit->commits = node->turn->counters.turns;
}

/* The data of a recovering node is incomplete, and nobody can correct it yet. */
static void step(struct node *node, struct audit_pass *pass)
{
    pass->work++;
    pass->begun = !node->signing->recovering && stages[pass->stage - 1](node, pass);
    if (pass->begun)
        return;
    id_table_done(&pass->numbers);
    pass->at = 0;
    if (++pass->feed >= node->feeds->replica.feed_count) {
        pass->feed = 0;
        pass->stage++;
    }
}

static int compare_findings(const void *a, const void *b)
{
    const struct audit_item *one = a;
    const struct audit_item *two = b;

    if (one->rule != two->rule)
        return one->rule < two->rule ? -1 : 1;
    if (one->feed != two->feed)
        return one->feed < two->feed ? -1 : 1;
    return memcmp(one->id, two->id, ID_SIZE);
}

/* The pauses grow with the work, so the audit takes only a small share of the time. */
static void end_pass(struct node *node, struct audit *audit)
{
    struct audit_pass *pass = &audit->pass;

    audit->passes++;
    audit->error = OK;
    if (pass->failed)
        audit->error = node->turn->failed ? node->turn->error : NO_MEMORY;
    audit->at_ms = turn_now(node) + SETTLE_MS +
                   (int64_t)((pass->work - pass->scan_work) / WORK_PER_PAUSE_MS);
    if (pass->scans)
        audit->scan_at_ms = audit->at_ms + (int64_t)(pass->scan_work / WORK_PER_PAUSE_MS);
    if (pass->failed) {
        mark_all(node);
    } else {
        const struct audit_list found = pass->findings;

        if (found.count != 0)
            qsort(found.items, found.count, sizeof *found.items, compare_findings);
        pass->findings = audit->findings;
        audit->findings = found;
    }
    pass_done(pass);
}

/* --- the turn ----------------------------------------------------------------------------- */

int64_t audit_next_ms(const struct node *node)
{
    const struct audit *audit = node->audit;
    int64_t due_ms =
        node->pending_work->audit_due || audit->settling.begun ? scan_due_ms(audit) : INT64_MAX;

    if (audit->asked || audit->pass.hurried)
        return 0;
    if (audit->pass.stage != 0 ||
        (audit->findings.count != 0 && audit->commits != node->turn->counters.turns))
        return audit->at_ms;
    if (audit->again_ms != 0 && audit->again_ms < due_ms)
        due_ms = audit->again_ms;
    return due_ms > audit->at_ms ? due_ms : audit->at_ms;
}

static void plan_scan(struct node *node, struct audit *audit)
{
    const int64_t now = turn_now(node);

    node->pending_work->audit_due = false;
    if (!audit->settling.begun)
        audit->scan_at_ms = MAX(audit->scan_at_ms, now + SETTLE_MS);
    settling_note(&audit->settling, now, SETTLE_MAX_MS);
}

bool audit_turn(struct node *node)
{
    struct audit *audit = node->audit;
    struct audit_pass *pass = &audit->pass;
    const int64_t now = turn_now(node);

    /* daily.c makes sure that there is a turn after midnight. */
    if (audit->date != today_by_clock() || audit->recovering != node->signing->recovering) {
        audit->date = today_by_clock();
        audit->recovering = node->signing->recovering;
        mark_all(node);
    }
    if (node->pending_work->audit_due)
        plan_scan(node, audit);
    if (node->turn->failed || now < audit_next_ms(node) || turn_read(node) == NULL)
        return false;
    if (pass->stage == 0)
        begin_pass(node, audit);
    const uint64_t limit = pass->work + SLICE_WORK;
    const bool hurried = pass->hurried;

    while (pass->stage <= STAGES && pass->work < limit && !pass->failed)
        step(node, pass);
    pass->failed |= node->turn->failed;
    audit->at_ms = now + SLICE_PAUSE_MS;
    if (pass->stage > STAGES || pass->failed)
        end_pass(node, audit);
    return hurried;
}

uint64_t audit_ask(struct node *node)
{
    struct audit *audit = node->audit;

    if (!audit->pass.hurried) /* nobody waits for that pass, and the new one repeats it */
        pass_done(&audit->pass);
    audit->asked = true;
    return audit->passes + (audit->pass.stage != 0 ? 2 : 1);
}

void audit_done(struct audit *audit)
{
    pass_done(&audit->pass);
    items_done(&audit->findings);
    for (size_t feed = 0; feed < ORIGINS_MAX; feed++)
        items_done(&audit->suspects[feed]);
}
