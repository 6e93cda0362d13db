/* SPDX-License-Identifier: MPL-2.0 */
/* sim_clocks.c - Set the nodes' clocks, and compare what the nodes do with the true time. */
#include "tests/sim/sim_clocks.h"
#include "daemon/daily.h"
#include "daemon/hq/invitation.h"
#include "daemon/members/imports.h"
#include "daemon/members/lapse.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/today.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "proto/base/date.h"
#include "proto/members/tally.h"

#include <string.h>

#include "tests/sim/sim.h"

#define DAY_MS (DATE_SECONDS * INT64_C(1000))
#define BOOT_MS 300 /* from switching a machine on until its daemon starts */
/* Clocks agree if they are an hour apart, and a hello states one to a quarter of an hour. */
#define TOLERANCE_MS 4500000
#define PROMISES_MAX 16
#define INVITED_DAYS 30

/* An import that can be undone, or an invitation that can be used, for a number of days. */
struct promise {
    int node;
    uint64_t import; /* 0 for an invitation */
    char code[CODE_SIZE];
    int64_t until_ms;      /* by the true time */
    uint64_t replacements; /* the invitation ends when hits[FAULT_REPLACE] exceeds this */
};

/* A node's last turn in which its clock was right and it knew so, unless midnight was near. */
struct sure {
    int32_t date;
    uint64_t seq; /* of its own feed */
};

static struct {
    struct promise promises[PROMISES_MAX];
    size_t promise_count;
    int32_t date;          /* the true date at the last check */
    int64_t date_since_ms; /* when it began, by world.now_ms */
    bool old[SIM_OPS_MAX]; /* the member has not been written since an earlier date */
    size_t told[SIM_OPS_MAX];
    struct sure sure[SIM_NODES_MAX];
    struct sure sure_before[SIM_NODES_MAX]; /* on an earlier date than `sure` */
} clocks;

static bool has_clocks(void)
{
    return world.plan.faults & (1ull << FAULT_WRONG_CLOCK | 1ull << FAULT_MONTHS_OFF);
}

static int64_t true_ms(void)
{
    return SIM_BEGINS_MS + world.now_ms + world.slept_ms;
}

static int32_t true_date(void)
{
    return (int32_t)(true_ms() / DAY_MS);
}

static bool is_sound(int index)
{
    return !world.restored[index] && !world.tainted[index] && !sim_lies(index);
}

void sim_clocks_forget(void)
{
    memset(&clocks, 0, sizeof clocks);
}

const char *sim_clocks_expires(uint32_t value)
{
    static const char *const ends[] = { "2026-09-22", "2026-10-10", "2026-11-20", "2026-12-31",
                                        "2029-06-30" };

    return has_clocks() && value % 2 == 0 ? ends[value / 2 % 5] : NULL;
}

/* --- actions ------------------------------------------------------------------------------ */

static void set_clock(int index, uint32_t value)
{
    struct sim_node *sim = &world.nodes[index];

    sim->wall_offset_ms = ((int64_t)value - SIM_CLOCK_RIGHT) * 1000;
    sim->clock_moved |= value != SIM_CLOCK_RIGHT;
    world.hits[FAULT_WRONG_CLOCK] += value != SIM_CLOCK_RIGHT;
    sim_trace("clock of %s is off by %lld h", sim->code,
              (long long)sim->wall_offset_ms / 3600000);
}

static void switch_off(int index)
{
    if (world.nodes[index].node == NULL)
        return;
    sim_stop(index);
    world.nodes[index].restart_at_ms = world.now_ms + BOOT_MS;
}

static void switch_on(int index)
{
    world.nodes[index].booted_ms = world.now_ms + world.slept_ms - 1;
}

/* The machines that stay on see the time pass as if they had slept. */
static void pass_months(int index, bool all_off, uint32_t days)
{
    for (int i = 0; i < world.plan.nodes; i++)
        if (all_off || i == index)
            switch_off(i);
    world.slept_ms += days * DAY_MS;
    for (int i = 0; i < world.node_count; i++) {
        if (i < world.plan.nodes && (all_off || i == index))
            switch_on(i);
        world.nodes[i].wake_at_ms = world.now_ms;
    }
    world.hits[FAULT_MONTHS_OFF]++;
    sim_trace("%u days pass", days);
}

/* Send a request and wait for its result.  Returns false if there is none. */
static bool ask(int index, const struct mp_writer *writer, struct slice *out_result)
{
    struct sim_request *request;
    transport_link link;
    bool answered;

    if (world.nodes[index].node == NULL || (request = sim_open_request(index)) == NULL)
        return false;
    link = request->link;
    sim_deliver_control(index, link, mp_writer_bytes(writer));
    answered = sim_answered(request, 100);
    if (request->link != link) /* the node stopped, and another request has this place */
        return false;
    request->open = false;
    return answered && sim_read_reply(request, out_result);
}

static void ask_for_promises(int index)
{
    struct promise promise = { .node = index, .until_ms = true_ms() + UNDO_DAYS * DAY_MS };
    struct mp_writer writer;
    struct slice result;

    if (clocks.promise_count + 2 > PROMISES_MAX)
        return;
    sim_begin_request(&writer, "import.begin", 1);
    mp_write_key_text(&writer, "file", "members.csv");
    if (ask(index, &writer, &result) && mp_map_get_uint(result, "import", &promise.import))
        clocks.promises[clocks.promise_count++] = promise;
    promise = (struct promise){ .until_ms = true_ms() + INVITED_DAYS * DAY_MS };
    promise.replacements = world.hits[FAULT_REPLACE];
    (void)snprintf(promise.code, sizeof promise.code, "new%u", (uint8_t)clocks.promise_count);
    sim_begin_request(&writer, "invite", 2);
    mp_write_key_text(&writer, "chapter", promise.code);
    mp_write_key_uint(&writer, "ttl_s", INVITED_DAYS * DATE_SECONDS);
    if (index == 0 && ask(index, &writer, &result))
        clocks.promises[clocks.promise_count++] = promise;
}

void sim_clocks_act(const struct sim_action *action)
{
    if (action->kind == ACTION_PROMISE) {
        ask_for_promises(action->a);
    } else if (action->kind == ACTION_MONTHS) {
        pass_months(action->a, action->b == 1, action->value);
    } else if (action->kind == ACTION_BOOT) {
        switch_off(action->a);
        switch_on(action->a);
        set_clock(action->a, action->value);
    } else {
        set_clock(action->a, action->value);
    }
}

void sim_clocks_heal(void)
{
    for (int i = 0; i < world.plan.nodes && has_clocks(); i++)
        if (world.nodes[i].wall_offset_ms != 0)
            set_clock(i, SIM_CLOCK_RIGHT);
}

/* --- after each turn ---------------------------------------------------------------------- */

static void note_date(void)
{
    if (clocks.date == true_date())
        return;
    clocks.date = true_date();
    clocks.date_since_ms = world.now_ms;
    for (size_t i = 0; i < world.op_count; i++) {
        clocks.old[i] = world.ops[i].value_count == 1;
        clocks.told[i] = world.ops[i].told_count;
    }
}

void sim_clocks_check(int index)
{
    const struct sim_node *sim = &world.nodes[index];
    struct node *node = sim->node;
    char text[DATE_TEXT_SIZE];

    if (!has_clocks() || index == world.plan.nodes)
        return;
    note_date();
    if (node->calendar->newest > clocks.date)
        sim_fail("%s has opened %s before its time", sim->code,
                 date_format(node->calendar->newest, text));
    if (node->day_start->last > clocks.date)
        sim_fail("%s has signed %s before its time", sim->code,
                 date_format(node->day_start->last, text));
    world.active = index;
    if (sim->wall_offset_ms == 0 && today_trusted(node) != 0 &&
        true_ms() % DAY_MS < DAY_MS - TOLERANCE_MS) {
        if (clocks.sure[index].date != clocks.date)
            clocks.sure_before[index] = clocks.sure[index];
        clocks.sure[index] = (struct sure){ clocks.date, feeds_own_mark(node)->seq };
    }
    store_abort(&node->turn->txn);
}

/* --- once the clocks are right ------------------------------------------------------------ */

/* Read a member's status and expiry date.  Returns false unless the simulator wrote the member
 * as active every time, so that only the node can have lapsed it. */
static bool read_member(struct node *node, const struct sim_op *op, bool *out_active,
                        int32_t *out_expires)
{
    const uint32_t generation = feeds_own(node)->stored.tier[TIER_FEDERATION].generation;
    struct store_txn *txn = turn_read(node);
    struct member_facts facts;
    struct store_row row;
    struct slice text;

    for (size_t i = 0; i < op->told_count; i++)
        if (op->told[i] != 0 && sim_written_lapsed(op->told[i]))
            return false;
    if (txn == NULL || op->told_count == sizeof op->told / sizeof op->told[0] ||
        store_get_row(txn, generation, op->id, &row) != OK ||
        value_is_removal(row.value[TIER_FEDERATION]) ||
        !mp_map_get_text(row.value[TIER_FEDERATION], "expires", &text))
        return false;
    member_facts_of(row.value[TIER_FEDERATION], &facts);
    *out_active = facts.status == MEMBER_ACTIVE;
    return date_parse(text, out_expires);
}

static const char *members_unsettled(int index)
{
    struct node *node = world.nodes[index].node;
    /* A machine that slept looks at the date within an hour, and on each count date. */
    const int32_t lapsed_before = world.nodes[index].started_ms >= clocks.date_since_ms
                                      ? clocks.date
                                      : node->calendar->newest;
    const int32_t grace = year_grace(year_of(node));

    for (size_t i = 0; i < world.op_count; i++) {
        const struct sim_op *op = &world.ops[i];
        int32_t expires;
        bool active;

        if (op->origin != index || !read_member(node, op, &active, &expires))
            continue;
        if (!active && expires >= clocks.date)
            return "a member is lapsed before their time";
        if (active && expires + grace < lapsed_before && clocks.old[i] &&
            clocks.told[i] == op->told_count && is_sound(index) && !year_of(node).unconfirmed)
            return "an expired member has not lapsed";
    }
    return NULL;
}

static int32_t first_of_month(int32_t date)
{
    char text[DATE_TEXT_SIZE];

    (void)date_format(date, text);
    memcpy(text + strlen("2026-09-"), "01", 2);
    return date_parse(slice_of_text(text), &date) ? date : 0;
}

/* A node that could not sign repeats its daily job within a minute. */
static bool daily_job_is_due(struct node *node)
{
    uint64_t day = 0;

    return daily_next_ms(node) <= world.now_ms + 60000 && turn_read(node) != NULL &&
           store_get_meta_uint(&node->turn->txn, META_LAPSE_DAY, &day) == OK &&
           day != (uint64_t)clocks.date;
}

static const char *node_unsettled(int index)
{
    struct node *node = world.nodes[index].node;
    const int32_t due = first_of_month(clocks.date);
    const char *error;
    const char *remedy;

    if (today_trusted(node) != clocks.date)
        return "a clock that is right is not trusted";
    if (signing_ready(node, &error, &remedy) != OK)
        return NULL;
    if (due * DAY_MS > SIM_BEGINS_MS && is_sound(0) && node->day_start->last < due)
        return "a count date is not signed";
    if (is_sound(0) && daily_job_is_due(node))
        return "the daily job has not run";
    return members_unsettled(index);
}

const char *sim_clocks_unsettled(void)
{
    const char *what = NULL;
    int present = 0;

    if (!has_clocks())
        return NULL;
    note_date();
    for (int i = 0; i < world.plan.nodes; i++)
        present += !sim_is_shut_out(i);
    /* An HQ that has revoked every chapter has no peer to confirm the date. */
    for (int i = 0; i < world.plan.nodes && what == NULL && present > 1; i++) {
        if (sim_is_shut_out(i) || world.tainted[i])
            continue;
        world.active = i;
        what = node_unsettled(i);
        store_abort(&world.nodes[i].node->turn->txn);
    }
    return what;
}

static bool can_undo(int index, uint64_t import)
{
    struct mp_writer writer;
    struct mp_reader reader;
    struct slice result;
    uint64_t number = 0;

    sim_begin_request(&writer, "import.list", 0);
    if (!ask(index, &writer, &result))
        return false;
    mp_reader_init(&reader, mp_map_get(result, "imports"));
    for (size_t left = mp_read_array(&reader, SIZE_MAX); left > 0; left--)
        if (mp_map_get_uint(mp_read_raw(&reader, result.size), "import", &number) &&
            number == import)
            return true;
    return false;
}

static void check_promise(const struct promise *promise)
{
    const struct sim_node *sim = &world.nodes[promise->node];
    struct invitation invitation;

    if (!is_sound(promise->node) || sim_is_shut_out(promise->node) ||
        promise->until_ms < true_ms() + DAY_MS)
        return;
    world.active = promise->node;
    if (promise->import != 0 && !can_undo(promise->node, promise->import))
        sim_fail("an import of %s can no longer be undone", sim->code);
    if (promise->import == 0 && promise->replacements == world.hits[FAULT_REPLACE] &&
        invitation_of(sim->node, promise->code, &invitation) != OK)
        sim_fail("the invitation of %s has expired early", promise->code);
    store_abort(&sim->node->turn->txn);
}

/* No run lasts as long as the history is kept. */
static void check_history(const struct sim_node *sim)
{
    struct store_txn *txn = turn_read(sim->node);
    struct store_history_entry oldest = { .number = 0 };

    for (size_t i = 0; i < world.op_count; i++)
        if (world.ops[i].erasure != NOT_ERASED)
            return;
    for (size_t i = 0; i < world.op_count && txn != NULL; i++) {
        const struct sim_op *op = &world.ops[i];

        if (&world.nodes[op->origin] == sim && op->values[0] != 0 && !op->unsure &&
            (store_next_history(txn, 0, &oldest) != OK || oldest.number != 1))
            sim_fail("%s has deleted history early", sim->code);
    }
}

/* Figures that were taken under a clock that was ahead must not be signed, once the node has
 * seen that their date has not begun. */
static void check_tallies(int index)
{
    const struct sim_node *sim = &world.nodes[index];
    const struct sure *sure = &clocks.sure_before[index];
    const int32_t date = calendar_next(sim->node->calendar, sure->date);
    struct tally_record record;
    struct store_row row;

    if (sure->date != 0 &&
        calendar_get_row(sim->node, RECORD_TALLY, sim->code, sim->code, date, &row) == OK &&
        tally_record_read(row.value[TIER_FEDERATION], &record) == OK &&
        record.tally.seq < sure->seq)
        sim_fail("%s has signed figures from before their date", sim->code);
}

void sim_clocks_check_final(void)
{
    for (int i = 0; i < world.plan.nodes && has_clocks(); i++) {
        if (!is_sound(i) || sim_is_shut_out(i))
            continue;
        world.active = i;
        check_history(&world.nodes[i]);
        check_tallies(i);
        store_abort(&world.nodes[i].node->turn->txn);
    }
    for (size_t i = 0; i < clocks.promise_count && !sim_failed(); i++)
        check_promise(&clocks.promises[i]);
}
