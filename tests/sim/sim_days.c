/* SPDX-License-Identifier: MPL-2.0 */
/* sim_days.c - what must hold of days. */
#include "tests/sim/sim_days.h"
#include "daemon/days/ledger.h"
#include "daemon/days/result.h"
#include "daemon/io/store.h"
#include "daemon/own/year.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/erased.h"
#include "daemon/records/today.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/signing.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/members/certificate.h"
#include "proto/members/tally.h"

#include <sodium.h>
#include <string.h>

#include "daemon/trust/hq_connection.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_dissolutions.h"

#define CLOSED_NODES_MAX 12 /* the answer of more does not fit a request's */
#define RECOUNTS_MAX 64

const int32_t sim_dates[SIM_DAYS] = { 20727, 20758 }; /* 1 October, 1 November */

struct origins_day {
    struct sim_truth truth; /* of its last turn before midnight, with the lapses */
    struct sim_truth recounts[RECOUNTS_MAX];
    size_t recount_count;
    uint64_t progress;   /* see note_recount() */
    bool knew_days;      /* by then */
    bool misled;         /* it denied the begun day after a garbled hello */
    bool cut_off;        /* R4.5: it was suspended before it signed, and could erase members */
    uint64_t denied_seq; /* where it stood when HQ last denied the day */
    bool in_feed;        /* its tally, after its last turn */
    uint64_t first[SIM_NODES_MAX]; /* of each node: the salt of the tally that it first held */
};

static struct {
    int evenings;
    int64_t midnight_ms[SIM_DAYS];
    bool cheats[SIM_NODES_MAX];
    bool was_linked[SIM_NODES_MAX];  /* with HQ, after its last turn */
    uint64_t commits[SIM_NODES_MAX]; /* when it was last looked at */
    int64_t beat_at_ms;              /* of HQ's newest heartbeat */
    bool beat_in_doubt;
} days;
static struct origins_day origins[SIM_NODES_MAX][SIM_DAYS];

void sim_days_forget(void)
{
    memset(&days, 0, sizeof days);
    memset(origins, 0, (size_t)world.plan.nodes * sizeof origins[0]);
}

static bool has_days(void)
{
    return world.plan.faults >> FAULT_MIDNIGHT & 1;
}

void sim_days_store_grace(struct store_txn *txn)
{
    if (has_days() && sim_days_grace() >= 0)
        sim_must(store_put_meta_uint(txn, META_CARRIED_GRACE, 1 + (uint64_t)sim_days_grace()),
                 "grace");
}

static bool is_past(int day, int64_t at_ms)
{
    return day < days.evenings && at_ms >= days.midnight_ms[day];
}

/* Otherwise the node may sign a second tally for a date. */
static bool signs_once(int index)
{
    return !world.restored[index] && !world.tainted[index] && !days.cheats[index];
}

const char *sim_days_expires(uint32_t value)
{
    static const char *const ends[] = { "2026-09-30", "2026-10-01", "2026-10-31" };

    return has_days() && value % 4 == 1 ? ends[value / 4 % 3] : NULL;
}

/* --- what happens ------------------------------------------------------------------------- */

static void begin_request(struct mp_writer *writer, const char *command, int day, size_t more)
{
    char text[DATE_TEXT_SIZE];

    sim_begin_request(writer, command, 1 + more);
    mp_write_key_text(writer, "date", date_format(sim_dates[day], text));
}

static void ask_hq(const struct mp_writer *writer)
{
    struct sim_request *request;

    if (world.nodes[0].node == NULL || world.plan.nodes > CLOSED_NODES_MAX ||
        (request = sim_open_request(0)) == NULL)
        return;
    request->asked = ASKED_OTHER;
    sim_deliver_control(0, request->link, mp_writer_bytes(writer));
}

/* Is the day open at HQ?  Then the request that closes it without those who are missing. */
static bool write_closing(int day, struct mp_writer *writer)
{
    struct node *hq = world.nodes[0].node;
    const char *missing[CLOSED_NODES_MAX];
    struct ledger_entry entry;
    struct ledger_day held;
    enum ledger_slot slot;
    size_t count = 0;
    bool open;

    if (hq == NULL || world.plan.nodes > CLOSED_NODES_MAX)
        return false;
    open = ledger_get_day(hq, sim_dates[day], &held) == OK && held.opened && !held.day.closed;
    for (size_t i = 0; open && i < held.day.result.count; i++)
        if (ledger_get_counting(hq, &held.day, i, &entry, &slot) != OK || slot != LEDGER_FIRST)
            missing[count++] = held.day.tallies[i].code;
    store_abort(&hq->turn->txn);
    begin_request(writer, "days.close", day, 1);
    mp_write_text(writer, "without");
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_text(writer, missing[i]);
    return open;
}

static void close_days(void)
{
    struct mp_writer writer;

    for (int day = 0; day < days.evenings; day++)
        if (write_closing(day, &writer))
            ask_hq(&writer);
}

static void pass_to_evening(int64_t left_ms)
{
    /* No link delivers a heartbeat from before one midnight a month later. */
    const int64_t under_way_ms = world.hits[FAULT_SLOW] != 0            ? 10000
                                 : world.plan.faults >> FAULT_DELAY & 1 ? 2000
                                                                        : 0;

    if (days.evenings == SIM_DAYS)
        return;
    if (days.evenings > 0 && !is_past(days.evenings - 1, world.now_ms - under_way_ms))
        sim_run_until(days.midnight_ms[days.evenings - 1] + under_way_ms);
    days.midnight_ms[days.evenings] = world.now_ms + left_ms;
    world.slept_ms = date_midnight(sim_dates[days.evenings++]) * 1000 - left_ms -
                     SIM_BEGINS_MS - world.now_ms;
    for (int i = 0; i < world.node_count; i++)
        world.nodes[i].wake_at_ms = world.now_ms;
    world.hits[FAULT_MIDNIGHT]++;
}

/* HQ declares no date before it has chosen a grace period. */
static void choose_grace(void)
{
    struct mp_writer writer;

    if (sim_days_grace() >= 0)
        return;
    sim_begin_request(&writer, "members.year_set", 1);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 1);
    mp_write_key_uint(&writer, "grace_days", 0);
    ask_hq(&writer);
}

void sim_days_act(const struct sim_action *action)
{
    struct node *node = world.nodes[action->a].node;
    struct mp_writer writer;

    if (action->kind == ACTION_EVENING) {
        pass_to_evening(action->value);
    } else if (action->kind == ACTION_CLOSE) {
        close_days();
    } else if (action->kind == ACTION_DECLARE) {
        choose_grace();
        begin_request(&writer, "days.declare", 0, 1);
        mp_write_key_text(&writer, "purpose", "election");
        ask_hq(&writer);
    } else if (node != NULL && node->day_start->last != 0) {
        node->day_start->last--; /* it forgets that it has signed */
        days.cheats[action->a] = true;
    }
}

/* --- after each turn ---------------------------------------------------------------------- */

/* A lapse derives a linked member again, who has left if HQ's record has just ended (R29.9). */
static bool is_true(const struct tally_record *record, const struct sim_truth *truth)
{
    struct figures figures = truth->figures;
    uint64_t expired = truth->expired;

    for (size_t i = 0; i < truth->follower_count; i++) {
        struct sim_follower follower = truth->followers[i];

        if (follower.seq == 0 || follower.seq > record->tally.seq)
            continue;
        figures_add(&figures, &follower.facts, -1);
        follower.facts.status = follower.status;
        figures_add(&figures, &follower.facts, 1);
        expired -= follower.expired;
    }
    for (uint32_t left = 0; memcmp(&record->figures, &figures, sizeof figures) != 0; left++) {
        if (left == truth->linked_lapses)
            return false;
        figures_add(&figures,
                    &(struct member_facts){ .kind = KIND_INDIVIDUAL, .status = MEMBER_LAPSED },
                    -1);
        figures_add(&figures,
                    &(struct member_facts){ .kind = KIND_INDIVIDUAL, .status = MEMBER_LEFT },
                    1);
    }
    return record->waiting == expired;
}

/* A node that has lost its figures of midnight counts the members that it has got back. */
static bool is_true_after_loss(const struct origins_day *own, const struct tally_record *record)
{
    for (size_t i = 0; i < own->recount_count; i++)
        if (is_true(record, &own->recounts[i]))
            return true;
    return !own->knew_days || own->cut_off || is_true(record, &own->truth);
}

/* After midnight, note the figures with which a node starts, ends a recovery or takes up
 * surplus.  After a second loss it may learn of the date only later, and the tally states its
 * time. */
static void note_recount(int index, int day)
{
    const struct sim_node *sim = &world.nodes[index];
    const struct counters *counters = &sim->node->turn->counters;
    struct origins_day *own = &origins[index][day];
    /* A directory that was made after the date learns of it when HQ opens it (R23.10). */
    const bool has_learned = sim->node->day_start->since > sim_dates[day] &&
                             sim->node->calendar->newest >= sim_dates[day];
    const uint64_t progress =
        world.losses > 1 ? feeds_own_mark(sim->node)->seq : counters->reissued + has_learned;

    if (own->recount_count < RECOUNTS_MAX && !sim->node->signing->recovering &&
        (sim->was_recovering || progress != own->progress ||
         (world.restored[index] && counters->turns == 0)))
        sim_days_count(sim->node, sim_dates[day], &own->recounts[own->recount_count++]);
    own->progress = progress;
}

static bool is_linked_with_hq(struct node *node)
{
    const uint32_t peer = feeds_find_peer(node, "hq");
    const struct link *link = peer == NO_PEER ? NULL : links_to_peer(node, peer);

    return node->self->is_hq || (link != NULL && link->greeted);
}

static void check_own(int index, int day)
{
    const struct sim_node *sim = &world.nodes[index];
    struct origins_day *own = &origins[index][day];
    struct node *node = sim->node;
    const bool had = own->in_feed;
    struct tally_record record;
    struct store_row row;

    own->in_feed =
        calendar_get_row(node, RECORD_TALLY, sim->code, sim->code, sim_dates[day], &row) == OK;
    if (had || !own->in_feed)
        return;
    sim_must(tally_record_read(row.value[0], &record), "the own tally");
    if (node->turn->number != 0 && !sim->was_recovering && !node->signing->recovering) {
        if (memcmp(record.tally.key, node->self->identity.sign.public_key, KEY_SIZE) != 0 &&
            node->turn->counters.reissued != 0)
            sim_fail("%s puts a tally of a former key again", sim->code);
        /* A chapter hangs up at the end of the turn in which it learns of HQ's new key.
         * It also does if HQ's roster entry brings that key, or a thief's changes. */
        if (node->turn->counters.reissued == 0 && !is_linked_with_hq(node) &&
            !(days.was_linked[index] &&
              (world.hits[FAULT_REPLACE] != 0 || world.thief_signed)) &&
            sim->hq_serial == node->hq_connection->stated.serial)
            sim_fail("%s signs a tally, and does not hear HQ", sim->code);
    }
    if (days.cheats[index] || (sim_lies(index) && world.tainted[index]) ||
        sim_has_second_daemon(index))
        return;
    if (!signs_once(index) || feeds_own_mark(node)->epoch != 1) {
        if (!sim->clock_moved && !world.nodes[0].clock_moved && !sim->hq_misquoted &&
            !is_true_after_loss(own, &record))
            sim_fail("the tally of %s, which has recovered, is not its census", sim->code);
        return;
    }
    if (record.tally.seq < own->denied_seq)
        sim_fail("%s signs figures from before HQ denied their day", sim->code);
    /* A hello is not signed. If a bit flip changes its claims about time, the node cannot tell
     * that from an HQ with a wrong clock or without count dates (R23.6, R23.7). */
    if (own->knew_days && !own->misled && !own->cut_off && !sim->clock_moved &&
        !world.nodes[0].clock_moved && !is_true(&record, &own->truth))
        sim_fail("the tally of %s is not its census of midnight", sim->code);
    if (day > 0 && !world.restored[0] && origins[index][0].knew_days &&
        !origins[index][0].in_feed && !world.nodes[0].clock_moved)
        sim_fail("%s signs a day before the one before", sim->code);
}

static void check_held(int index, int origin, int day)
{
    uint64_t *first = &origins[origin][day].first[index];
    struct ledger_entry entry;
    uint64_t salt;

    /* A restored HQ judges a dissolved chapter's tally again, under the key of its custody. */
    if ((*first != 0 && signs_once(origin) &&
         !(sim_has_dissolutions() && world.restored[index])) ||
        ledger_get(world.nodes[index].node, sim_dates[day], world.nodes[origin].code,
                   LEDGER_FIRST, &entry) != OK)
        return;
    memcpy(&salt, entry.record.salt, sizeof salt);
    if (*first != 0 && *first != salt && !world.restored[index])
        sim_fail("another tally of %s counts at %s than its first", world.nodes[origin].code,
                 world.nodes[index].code);
    *first = salt;
    /* A key may be too old to be known to who comes late. */
    if (entry.comparison.verdict >= VERDICT_DIFFERENT && !world.tainted[origin] &&
        !(entry.comparison.verdict == VERDICT_WRONG_KEY &&
          (world.has_former_key[origin] || world.rekeyed[origin])))
        sim_fail("%s finds fault %d with the honest tally of %s", world.nodes[index].code,
                 (int)entry.comparison.verdict, world.nodes[origin].code);
}

static void check_beat(const struct sim_node *hq, int day)
{
    const struct replica_feed *own = &feeds_own(hq->node)->replica;
    const int32_t newest = hq->node->calendar->newest;

    /* R23.5: an HQ that doubts its clock does not vouch, so its heartbeats deny nothing. */
    if (own->beat_at_ms != days.beat_at_ms) {
        days.beat_at_ms = own->beat_at_ms;
        days.beat_in_doubt = today_doubt(hq->node) != TODAY_TRUSTED;
    }
    if (!days.beat_in_doubt && !hq->clock_moved && signs_once(0) &&
        own->beat.seq == own->feed.tier[0].seq && is_past(day, own->beat_at_ms) &&
        newest == (day == 0 ? 0 : sim_dates[day - 1]) && !is_past(day + 1, own->beat_at_ms))
        sim_fail("HQ sends a beat while a day is due");
}

void sim_days_check(int index)
{
    const struct sim_node *sim = &world.nodes[index];
    struct node *node = sim->node;
    const uint64_t commits = sim->starts << 32 | node->turn->counters.turns;

    if (!has_days() || index == world.plan.nodes)
        return;
    world.active = index;
    for (int day = 0; day < SIM_DAYS; day++) {
        struct origins_day *own = &origins[index][day];

        if (index == 0)
            check_beat(sim, day);
        if (!is_past(day, sim->ran_ms))
            own->misled = false;
        else if (node->erased->any && standing_of(node) != STANDING_ENROLLED)
            own->cut_off = true;
        if (node->turn->counters.commits_failed == 0 && !own->in_feed &&
            day_start_is_denied(node, sim_dates[day])) {
            own->denied_seq = feeds_own_mark(node)->seq;
            own->misled = sim->hq_misquoted;
        }
        if (commits == days.commits[index])
            continue;
        if (!is_past(day, sim->ran_ms)) {
            sim_days_count(node, sim_dates[day], &own->truth);
            own->knew_days = node->day_start->known;
        }
        if (is_past(day, world.now_ms))
            note_recount(index, day);
        sim_days_follow(node, sim_dates[day], &own->truth);
        for (size_t i = 0; i < own->recount_count; i++)
            sim_days_follow(node, sim_dates[day], &own->recounts[i]);
        check_own(index, day);
        for (int origin = 0;
             origin < world.plan.nodes && node->calendar->newest >= sim_dates[day]; origin++)
            check_held(index, origin, day);
    }
    days.commits[index] = commits;
    days.was_linked[index] = is_linked_with_hq(node);
    store_abort(&node->turn->txn);
}

/* --- once the faults are over ------------------------------------------------------------- */

static bool all_have_signed(void)
{
    for (int i = 0; i < world.plan.nodes; i++) {
        struct node *node = world.nodes[i].node;
        const char *error;
        const char *remedy;
        bool owes;

        world.active = i;
        if (node == NULL || sim_is_shut_out(i) || world.tainted[i] ||
            signing_ready(node, &error, &remedy) != OK)
            continue;
        owes = day_start_is_due(node) || node->day_start->last < node->calendar->newest;
        store_abort(&node->turn->txn);
        if (owes)
            return false;
    }
    return true;
}

void sim_days_help(void)
{
    const struct sim_node *hq = &world.nodes[0];
    const int day = days.evenings - 1;
    struct mp_writer writer;

    if (!world.healing || day < 0 || hq->node == NULL || hq->node->signing->recovering)
        return;
    if (!hq->clock_moved && hq->node->calendar->newest < sim_dates[day]) {
        begin_request(&writer, "days.open", day, 0);
        ask_hq(&writer);
    } else if (all_have_signed()) {
        close_days();
    }
}

bool sim_days_settled(void)
{
    struct mp_writer writer;

    if (days.evenings > 0 && !is_past(days.evenings - 1, world.now_ms))
        return false;
    for (int day = 0; day < days.evenings; day++)
        if (write_closing(day, &writer))
            return false;
    return world.nodes[0].node->signing->recovering || all_have_signed();
}

/* Its hash; false if the day is not closed there, or a tally was lost with its origin's
 * past. */
static bool make_certificate(int index, int day, uint8_t out[HASH_SIZE])
{
    static struct certificate certificate;
    struct node *node = world.nodes[index].node;
    struct mp_writer *writer = turn_writer(node);
    const char *problem = NULL;
    const char *lacking = "hq";
    struct ledger_day held;
    const bool closed = ledger_get_day(node, sim_dates[day], &held) == OK && held.day.closed;
    const bool made =
        closed && result_write_certificate(node, &held.day, false, writer, &lacking) == OK;

    store_abort(&node->turn->txn);
    if (!made && (closed || index != 0) && !days.cheats[sim_node_of(lacking)] &&
        !world.forked[sim_node_of(lacking)] && !sim_lies(sim_node_of(lacking)) &&
        world.losses < 2)
        sim_fail("%s lacks the part of %s in a closed day", node->self->code, lacking);
    if (!made)
        return false;
    if (index == 0 &&
        (problem = certificate_check(mp_writer_bytes(writer), &certificate)) != NULL)
        sim_fail("the certificate is not valid: %s", problem);
    crypto_hash_sha256(out, writer->data, writer->size);
    return true;
}

/* A restored HQ counts again if all chapters that have its first count are offline. */
static bool reports_second_count(int index, int day)
{
    struct node *node = world.nodes[index].node;
    struct ledger_entry entry;
    const bool found = ledger_get(node, sim_dates[day], "hq", LEDGER_SECOND, &entry) == OK;

    store_abort(&node->turn->txn);
    return world.restored[0] && (found || (world.losses > 1 && sim_reports_loss(0)));
}

/* R23.41: a restored HQ may close a date again, and must then raise its alarm.  A chapter
 * cannot know of it if the result that it holds is the one in HQ's feed. */
static bool reports_second_result(int day)
{
    struct node *hq = world.nodes[0].node;
    const bool is_told = ledger_second_s(hq, sim_dates[day]) != 0;

    store_abort(&hq->turn->txn);
    return world.restored[0] && is_told;
}

void sim_days_check_final(void)
{
    uint8_t at_hq[HASH_SIZE];
    uint8_t here[HASH_SIZE];

    for (int day = 0; day < days.evenings; day++) {
        if (!make_certificate(0, day, at_hq))
            continue;
        for (int i = 1; i < world.plan.nodes; i++)
            if (!sim_is_shut_out(i) && !reports_second_count(i, day) &&
                !reports_second_result(day) &&
                world.nodes[i].node->hq_keys->count == world.nodes[0].node->hq_keys->count &&
                make_certificate(i, day, here) && memcmp(here, at_hq, HASH_SIZE) != 0)
                sim_fail("%s makes another certificate than HQ", world.nodes[i].code);
    }
}
