/* SPDX-License-Identifier: MPL-2.0 */
/* sim_batches.c - Transfer batches of members while their chapters and HQ are offline or
 * restored.  Each batch leaves out the notes.  A member's id changes in a transfer, so a member
 * is recognized by an expiry date that no other member has. */
#include "tests/sim/sim_batches.h"

#include "daemon/records/erased.h"
#include "daemon/transfers/transfers.h"
#include "daemon/turn/feeds.h"
#include "tests/sim/sim_residents.h"

#define BATCHES_MAX 2
#define MEMBERS 5
#define ASK_AGAIN_MS 300
#define AWAY_MS_MAX 9000
#define BORN_MS 1500 /* by then, the members have usually been entered */

enum side { OLD, NEW, SIDES };
/* UNHEARD: the new chapter accepts only while the old one is paused. */
enum course { ACCEPTS, REFUSES, TAKES_BACK, UNHEARD };

struct traveler {
    uint8_t id[ID_SIZE]; /* at the old chapter */
    uint8_t transfer[ID_SIZE];
    char expires[16];
    int here[SIDES];
    bool named[SIDES];
    uint8_t new_id[ID_SIZE];
    enum transfer_state state[SIDES];
};

static struct batch {
    int node[SIDES];
    enum course course;
    struct traveler members[MEMBERS];
    bool born, offered, taken_back;
    bool shared;     /* a node other than the old chapter has held the first member */
    uint64_t starts; /* of the old chapter, when it was last looked at */
    const struct sim_request *request;
    transport_link link;
    int64_t asked_ms;
    const char *asked;
} batches[BATCHES_MAX];
static size_t batch_count;

/* --- the plan ----------------------------------------------------------------------------- */

static uint32_t below(uint64_t *dice, int64_t limit)
{
    return (uint32_t)(sim_dice(dice) % (uint64_t)limit);
}

static void draw_restore(struct sim_plan *plan, uint64_t *dice, int node, int64_t at_ms)
{
    const int64_t backup_ms = at_ms + 20 + below(dice, 500);
    const int64_t restore_ms = backup_ms + 1 + below(dice, below(dice, 2) ? 500 : 4000);

    plan->faults |= 1ull << (node == 0 ? FAULT_HQ_COPY : FAULT_OLD_COPY);
    sim_plan_add(plan, (struct sim_action){ backup_ms, ACTION_BACKUP, node, 0, 0 });
    sim_plan_add(plan, (struct sim_action){ restore_ms, ACTION_RESTORE, node, 0,
                                            50 + below(dice, 3000) });
}

/* The second batch meets an answer that was in time for the first. */
static void draw_unheard(struct sim_plan *plan, int old, int new, int64_t at_ms)
{
    plan->faults |= 1ull << FAULT_PAUSE;
    sim_plan_add(plan, (struct sim_action){ at_ms, ACTION_TRANSFER, old, new,
                                            SIM_BATCH_FIRST + UNHEARD });
    sim_plan_add(plan, (struct sim_action){ at_ms + 1000, ACTION_PAUSE, old, 0,
                                            TRANSFER_HEARD_MS + 2000 });
    sim_plan_add(plan, (struct sim_action){ at_ms + 2500, ACTION_STOP, new, 0, AWAY_MS_MAX });
}

void sim_batches_draw(struct sim_plan *plan, uint64_t allowed, uint64_t *dice)
{
    const uint64_t copies = 1ull << FAULT_HQ_COPY | 1ull << FAULT_OLD_COPY;
    const int64_t at_ms = below(dice, plan->load_ms);
    const int old = (int)below(dice, plan->nodes);
    const int new = (old + 1 + (int)below(dice, plan->nodes - 1)) % plan->nodes;
    const int three[] = { old, new, 0 };
    const enum course course = below(dice, 2) ? ACCEPTS : (enum course)(1 + below(dice, 3));
    const bool restores = course == ACCEPTS && (allowed & copies) == copies;

    sim_plan_add(
        plan, (struct sim_action){ at_ms, ACTION_TRANSFER, old, new,
                                   SIM_BATCH_FIRST + (course == UNHEARD ? ACCEPTS : course) });
    if (course == UNHEARD) {
        draw_unheard(plan, old, new, at_ms + BORN_MS);
        return;
    }
    for (size_t i = 0; i < (old == 0 || new == 0 ? 2 : 3); i++) {
        const uint32_t fate = below(dice, 3);

        if (fate == 0 && restores)
            draw_restore(plan, dice, three[i], at_ms);
        else if (fate != 2)
            sim_plan_add(plan,
                         (struct sim_action){ at_ms + below(dice, 600), ACTION_STOP, three[i],
                                              0, 50 + below(dice, AWAY_MS_MAX) });
    }
}

void sim_batches_forget(void)
{
    batch_count = 0;
}

void sim_batches_begin(const struct sim_action *action)
{
    struct batch *batch = &batches[batch_count];

    if (batch_count == BATCHES_MAX || action->a == action->b)
        return;
    *batch = (struct batch){ .node = { action->a, action->b },
                             .course = (enum course)(action->value - SIM_BATCH_FIRST) };
    for (int i = 0; i < MEMBERS; i++) {
        const int number = (int)batch_count * MEMBERS + i;

        memset(batch->members[i].id, 0x91 + number, ID_SIZE);
        (void)snprintf(batch->members[i].expires, sizeof batch->members[i].expires,
                       "2098-11-%02d", (1 + number) % 31);
    }
    batch_count++;
    sim_batches_operate();
}

/* --- the operators ------------------------------------------------------------------------ */

static void write_id(struct mp_writer *writer, const struct traveler *member)
{
    char id[UUID_TEXT_SIZE];

    uuid_format(member->id, id);
    mp_write_text(writer, id);
}

static void write_puts(struct mp_writer *writer, const struct batch *batch)
{
    sim_begin_request(writer, "members.apply", 1);
    mp_write_text(writer, "ops");
    mp_write_array(writer, MEMBERS);
    for (const struct traveler *member = batch->members; member < batch->members + MEMBERS;
         member++) {
        mp_write_map(writer, 3);
        mp_write_text(writer, "fields");
        mp_write_map(writer, 5);
        mp_write_key_text(writer, "expires", member->expires);
        mp_write_key_text(writer, "kind", "affiliate");
        mp_write_key_text(writer, "name", "traveler");
        mp_write_key_text(writer, "notes", "stays");
        mp_write_key_text(writer, "shoe", "travels");
        mp_write_text(writer, "id");
        write_id(writer, member);
        mp_write_key_text(writer, "op", "put");
    }
}

static void write_request(struct mp_writer *writer, const struct batch *batch, const char *what)
{
    if (strcmp(what, "put") == 0) {
        write_puts(writer, batch);
    } else if (strcmp(what, "offer") == 0) {
        sim_begin_request(writer, "transfers.offer", 3);
        mp_write_text(writer, "ids");
        mp_write_array(writer, MEMBERS);
        for (size_t i = 0; i < MEMBERS; i++)
            write_id(writer, &batch->members[i]);
        mp_write_key_text(writer, "to", world.nodes[batch->node[NEW]].code);
        mp_write_text(writer, "without");
        mp_write_array(writer, 1);
        mp_write_text(writer, "notes");
    } else {
        sim_begin_request(writer, "transfers.answer_all", 2);
        mp_write_key_text(writer, "answer", what);
        mp_write_key_bool(writer, "confirm", batch->course == TAKES_BACK);
    }
}

static void ask(struct batch *batch, enum side side, const char *what)
{
    const int index = batch->node[side];
    struct sim_request *request;
    struct mp_writer writer;

    if (world.nodes[index].node == NULL ||
        (batch->request != NULL && batch->request->open &&
         batch->request->link == batch->link) ||
        (batch->asked != NULL && strcmp(batch->asked, what) == 0 &&
         world.now_ms < batch->asked_ms + ASK_AGAIN_MS) ||
        (request = sim_open_request(index)) == NULL)
        return;
    request->asked = ASKED_OTHER;
    batch->request = request;
    batch->link = request->link;
    batch->asked = what;
    batch->asked_ms = world.now_ms;
    batch->taken_back |= batch->course == TAKES_BACK && strcmp(what, "withdraw") == 0;
    sim_trace("batch: %s at %s", what, world.nodes[index].code);
    write_request(&writer, batch, what);
    sim_deliver_control(index, request->link, mp_writer_bytes(&writer));
}

static bool any_is(const struct batch *batch, enum transfer_state old, enum transfer_state new)
{
    for (size_t i = 0; i < MEMBERS; i++)
        if (batch->members[i].state[OLD] == old && batch->members[i].state[NEW] == new)
            return true;
    return false;
}

static bool was_restored(const struct batch *batch)
{
    return world.restored[batch->node[OLD]] || world.restored[batch->node[NEW]];
}

/* A restore can undo an offer, or the entry of members that no other node has seen. */
static bool is_undone(const struct batch *batch, int here)
{
    for (const struct traveler *member = batch->members; member < batch->members + MEMBERS;
         member++)
        if (member->here[OLD] != here || member->here[NEW] != 0 ||
            member->state[OLD] != TRANSFER_NONE)
            return false;
    return world.restored[batch->node[OLD]] && world.healing;
}

static void operate(struct batch *batch)
{
    const bool waits = batch->course == UNHEARD && !world.healing &&
                       world.now_ms >= world.nodes[batch->node[OLD]].paused_until_ms;

    /* Members who were entered after the backup, and are in no box, must be entered again. */
    if (!batch->born || (!(batch->offered && batch->shared) && is_undone(batch, 0)) ||
        (is_undone(batch, 1) &&
         sim_has_alarm(batch->node[OLD], AUDIT_NAMELESS, batch->members[0].id)))
        ask(batch, OLD, "put");
    else if (!batch->offered || is_undone(batch, 1))
        ask(batch, OLD, "offer");
    else if (any_is(batch, TRANSFER_OFFERED, TRANSFER_NONE) ||
             any_is(batch, TRANSFER_RELEASED, TRANSFER_NONE)) {
        if (!waits)
            ask(batch, NEW, batch->course == REFUSES ? "refuse" : "accept");
    } else if (any_is(batch, TRANSFER_REFUSED, TRANSFER_NONE) ||
               (batch->course == TAKES_BACK &&
                any_is(batch, TRANSFER_RELEASED, TRANSFER_TAKEN)))
        ask(batch, OLD, "withdraw");
}

void sim_batches_operate(void)
{
    for (size_t i = 0; i < batch_count; i++)
        operate(&batches[i]);
}

/* --- what must hold ----------------------------------------------------------------------- */

static bool has_text(struct slice map, const char *key, const char *wanted)
{
    struct slice text;

    return mp_map_get_text(map, key, &text) && slice_is_text(text, wanted);
}

/* A recovery may make the expiry date private, if no recent record has one. */
static bool is_row_of(const struct traveler *member, struct store_txn *txn,
                      const struct change *row)
{
    struct slice own;

    return has_text(row->value[TIER_FEDERATION], "expires", member->expires) ||
           (!value_is_removal(row->value[TIER_FEDERATION]) &&
            store_get_private(txn, row->id, &own) == OK &&
            has_text(own, "expires", member->expires));
}

static bool is_named(int index, struct store_txn *txn, const uint8_t id[ID_SIZE])
{
    const uint32_t generation =
        feeds_own(world.nodes[index].node)->stored.tier[TIER_HQ].generation;
    struct store_row row;

    return generation != 0 && store_get_row(txn, generation, id, &row) == OK &&
           (row.tiers & TIERS_HQ) && has_text(row.value[TIER_HQ], "name", "traveler");
}

/* No other node holds a chapter's private fields, so a restore may lose them. */
static void check_fields(const struct batch *batch, enum side side, struct store_txn *txn,
                         const struct change *row)
{
    struct slice own = SLICE_NONE;

    if (store_get_private(txn, row->id, &own) != OK)
        own = SLICE_NONE;
    if (side == NEW && has_text(own, "notes", "stays"))
        sim_fail("a field that was left out has reached the new chapter");
    if (!was_restored(batch) && (!has_text(own, "shoe", "travels") ||
                                 (side == OLD && !has_text(own, "notes", "stays"))))
        sim_fail("a member of a batch has lost a private field");
}

/* R24.9 */
static void check_horizon(const struct node *node)
{
    if (world.plan.faults == 1ull << FAULT_TRANSFER && !node->erased->any &&
        feeds_own_mark(node)->horizon != 0)
        sim_fail("a transfer has moved the horizon");
}

static void look_at_row(struct batch *batch, enum side side, struct store_txn *txn,
                        const struct change *row)
{
    struct transfer transfer;
    const bool is_transfer = row->type == RECORD_TRANSFER &&
                             transfer_read(row, world.nodes[batch->node[side]].code, &transfer);

    check_horizon(world.nodes[batch->node[side]].node);
    for (struct traveler *member = batch->members; member < batch->members + MEMBERS;
         member++) {
        if (row->type == RECORD_MEMBER && is_row_of(member, txn, row)) {
            batch->born = true;
            member->here[side]++;
            member->named[side] = is_named(batch->node[side], txn, row->id);
            if (side == NEW)
                memcpy(member->new_id, row->id, ID_SIZE);
            check_fields(batch, side, txn, row);
        }
        if (is_transfer && side == OLD && memcmp(transfer.member, member->id, ID_SIZE) == 0) {
            batch->offered = true;
            memcpy(member->transfer, transfer.id, ID_SIZE);
        }
        if (is_transfer && memcmp(transfer.id, member->transfer, ID_SIZE) == 0)
            member->state[side] = transfer.state;
    }
}

static void look(struct batch *batch, enum side side)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const struct sim_node *sim = &world.nodes[batch->node[side]];
    struct store_feed feed;
    struct change row;

    if (store_begin_read(sim->node->turn->store, &txn) != OK ||
        store_get_feed(&txn, sim->code, &feed) != OK ||
        store_cursor_open(&txn, feed.tier[0].generation, TIERS_FEDERATION, 0, &cursor) != OK)
        return;
    for (size_t i = 0; i < MEMBERS; i++) {
        batch->members[i].here[side] = 0;
        batch->members[i].state[side] = TRANSFER_NONE;
    }
    while (store_cursor_next(&cursor, &row) == OK)
        look_at_row(batch, side, &txn, &row);
}

void sim_batches_check_release(const char *name, int old, int new)
{
    const struct node *node = world.nodes[old].node;
    const uint32_t feed = feeds_find(node, world.nodes[new].code);
    const int64_t silent_ms = world.now_ms - world.nodes[new].ran_ms;
    const unsigned late =
        feed == NO_PEER ? 0 : node->transfers->schedule.partners[feed].contact.late;

    if (silent_ms > (int64_t)transfer_patience_ms(late))
        sim_fail("%s is let go to a chapter that has not run for %lld ms", name,
                 (long long)silent_ms);
}

/* While a restored chapter catches up, its store is no evidence.  The end of the run is. */
static void check(struct batch *batch, enum side side)
{
    const struct batch before = *batch;

    look(batch, side);
    if (side == OLD)
        batch->starts = world.nodes[batch->node[OLD]].starts;
    for (size_t i = 0; i < MEMBERS; i++) {
        const struct traveler *member = &batch->members[i];
        const int count = member->here[OLD] + member->here[NEW];

        world.hits[FAULT_TRANSFER] += member->here[NEW] > before.members[i].here[NEW];
        if (was_restored(batch))
            continue;
        if (count > 1 && !(batch->taken_back && member->state[OLD] == TRANSFER_WITHDRAWN))
            sim_fail("a member of a batch is counted twice");
        if (count == 0 && batch->born && member->state[OLD] != TRANSFER_RELEASED)
            sim_fail("a member of a batch is lost");
        if (before.members[i].state[OLD] == TRANSFER_OFFERED &&
            member->state[OLD] == TRANSFER_RELEASED && before.starts == batch->starts)
            sim_batches_check_release("a member of a batch", batch->node[OLD],
                                      batch->node[NEW]);
    }
}

static bool holds_first(const struct batch *batch, int index)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct store_feed feed;
    struct store_row row;

    return store_begin_read(world.nodes[index].node->turn->store, &txn) == OK &&
           store_get_feed(&txn, world.nodes[batch->node[OLD]].code, &feed) == OK &&
           store_get_row(&txn, feed.tier[0].generation, batch->members[0].id, &row) == OK;
}

void sim_batches_check(int index)
{
    for (struct batch *batch = batches; batch < batches + batch_count; batch++) {
        if (!batch->shared && index != batch->node[OLD])
            batch->shared = holds_first(batch, index);
        for (enum side side = OLD; side < SIDES; side++)
            if (batch->node[side] == index)
                check(batch, side);
    }
}

/* A member who was taken back too late is in both chapters, and both report it. */
static bool is_settled(const struct batch *batch, const struct traveler *member)
{
    if (member->state[OLD] == TRANSFER_WITHDRAWN && member->state[NEW] == TRANSFER_ARRIVED)
        return member->here[OLD] == 1 && member->here[NEW] == 1;
    /* If both chapters were restored, no node may have the name any longer. */
    if (member->here[NEW] == 1 && !member->named[NEW])
        return member->here[OLD] == 0 && member->state[OLD] == TRANSFER_NONE &&
               world.restored[batch->node[OLD]] && world.restored[batch->node[NEW]] &&
               sim_has_alarm(batch->node[NEW], AUDIT_NAMELESS, member->new_id);
    return batch->offered && member->state[OLD] == TRANSFER_NONE &&
           member->state[NEW] == TRANSFER_NONE && member->here[OLD] + member->here[NEW] == 1 &&
           (batch->course == TAKES_BACK ||
            member->here[batch->course == REFUSES ? OLD : NEW] == 1);
}

bool sim_batches_settled(void)
{
    for (const struct batch *batch = batches; batch < batches + batch_count; batch++)
        for (size_t i = 0; i < MEMBERS; i++)
            if (!is_settled(batch, &batch->members[i]))
                return false;
    return true;
}
