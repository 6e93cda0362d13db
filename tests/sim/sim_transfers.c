/* SPDX-License-Identifier: MPL-2.0 */
/* sim_transfers.c - members who move to another chapter.  Where one is, the two chapters' own
 * stores say; the operators go by that, too, and ask again until it is done. */
#include "tests/sim/sim_transfers.h"

#include "daemon/core/transfer.h"
#include "daemon/turn/feeds.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_batches.h"
#include "tests/sim/sim_residents.h"

#define MOVERS_MAX 4
#define ASK_AGAIN_MS 300
#define AWAY_MS_MAX 12000
#define EXPIRES "2099-12-31"

/* After these a chapter's own store may lack what it acknowledged, or is not heard again. */
#define FAULTS_THAT_LOSE                                                                       \
    (FAULTS_OF_LIAR | FAULTS_OF_COPIES | 1ull << FAULT_ROLLBACK | 1ull << FAULT_HQ_COPY |      \
     1ull << FAULT_HQ_TWICE | 1ull << FAULT_OLD_KEY | 1ull << FAULT_REKEY |                    \
     1ull << FAULT_REVOKE | 1ull << FAULT_ROT)

enum side { OLD, NEW, SIDES };
enum course { REFUSES, WITHDRAWS, THINKS_AGAIN, TAKES_BACK, ACCEPTS, ACCEPTS_UNHEARD };

static struct mover {
    int node[SIDES];
    enum course course;
    char name[16];
    uint8_t id[ID_SIZE]; /* at the old chapter */
    uint8_t transfer[ID_SIZE];
    bool born, offered, by_hand;
    int here[SIDES];
    enum transfer_state state[SIDES];
    uint64_t starts; /* of the old chapter, when it was last looked at */
    const struct sim_request *request;
    transport_link link;
    int64_t asked_ms;
    const char *asked;
} movers[MOVERS_MAX];
static size_t mover_count;

/* --- the plan ----------------------------------------------------------------------------- */

static void add(struct sim_plan *plan, struct sim_action action)
{
    if (plan->action_count < SIM_ACTIONS_MAX)
        plan->actions[plan->action_count++] = action;
}

/* The two chapters and HQ go away in the midst of it, in any order. */
static void draw_one(struct sim_plan *plan, uint64_t *dice)
{
    const uint64_t nodes = (uint64_t)plan->nodes;
    const int64_t at_ms = (int64_t)(sim_dice(dice) % (uint64_t)plan->load_ms);
    const int old = (int)(sim_dice(dice) % nodes);
    const int new = (old + 1 + (int)(sim_dice(dice) % (nodes - 1))) % plan->nodes;
    const int three[] = { old, new, 0 };
    const uint32_t draw = (uint32_t)(sim_dice(dice) % 10);
    const uint32_t course = draw < ACCEPTS ? draw : ACCEPTS + draw % 2;

    add(plan, (struct sim_action){ at_ms, ACTION_TRANSFER, old, new, course });
    if (course ==
        ACCEPTS_UNHEARD) { /* the old one learns of it from others, when the new one has gone */
        add(plan,
            (struct sim_action){ at_ms + 1000, ACTION_STOP, old, 0, TRANSFER_HEARD_MS + 2000 });
        add(plan, (struct sim_action){ at_ms + 2500, ACTION_STOP, new, 0, AWAY_MS_MAX });
        return;
    }
    for (size_t i = 0; i < 3; i++) {
        const int64_t after_ms = (int64_t)(sim_dice(dice) % 600);
        const uint32_t away_ms = 50 + (uint32_t)(sim_dice(dice) % AWAY_MS_MAX);

        if (sim_dice(dice) % 3 != 0)
            add(plan,
                (struct sim_action){ at_ms + after_ms, ACTION_STOP, three[i], 0, away_ms });
    }
}

void sim_transfers_draw(struct sim_plan *plan, uint64_t allowed)
{
    uint64_t dice = sim_mix(plan->seed, 16);
    uint64_t batch_dice = sim_mix(dice, 2);

    if (!(allowed >> FAULT_TRANSFER & 1) || (plan->faults & FAULTS_THAT_LOSE) ||
        plan->nodes > 6 || sim_dice(&dice) % 4 != 0)
        return;
    plan->faults |= 1ull << FAULT_TRANSFER | 1ull << FAULT_RESTART;
    if (sim_dice(&batch_dice) % 3 == 0)
        sim_batches_draw(plan, allowed, &batch_dice);
    else
        for (uint64_t i = 1 + sim_dice(&dice) % MOVERS_MAX; i > 0; i--)
            draw_one(plan, &dice);
    plan->load_ms += AWAY_MS_MAX;
}

void sim_transfers_forget(void)
{
    mover_count = 0;
    sim_batches_forget();
}

void sim_transfers_begin(const struct sim_action *action)
{
    struct mover *mover = &movers[mover_count];

    if (action->value >= SIM_BATCH_FIRST)
        sim_batches_begin(action);
    if (action->value >= SIM_BATCH_FIRST || mover_count == MOVERS_MAX || action->a == action->b)
        return;
    *mover = (struct mover){ .node = { action->a, action->b },
                             .course = (enum course)action->value };
    memset(mover->id, 0x81 + (int)mover_count, ID_SIZE);
    (void)snprintf(mover->name, sizeof mover->name, "mover %c", 'a' + (int)mover_count++);
    sim_transfers_operate();
}

/* --- the operators ------------------------------------------------------------------------ */

static void write_request(struct mp_writer *writer, const struct mover *mover, const char *what)
{
    const bool puts = strcmp(what, "put") == 0;
    char id[UUID_TEXT_SIZE];

    uuid_format(mover->id, id);
    if (strcmp(what, "offer") == 0) {
        sim_begin_request(writer, "members.transfer", 2);
        mp_write_key_text(writer, "id", id);
        mp_write_key_text(writer, "to", world.nodes[mover->node[NEW]].code);
    } else if (puts || strcmp(what, "remove") == 0) {
        sim_begin_request(writer, "members.apply", 2);
        mp_write_key_bool(writer, "confirm", true);
        mp_write_text(writer, "ops");
        mp_write_array(writer, 1);
        mp_write_map(writer, 2u + puts);
        if (puts) {
            mp_write_text(writer, "fields");
            mp_write_map(writer, 4);
            mp_write_key_text(writer, "expires", EXPIRES);
            mp_write_key_text(writer, "kind", "affiliate");
            mp_write_key_text(writer, "name", mover->name);
            mp_write_key_text(writer, "notes", mover->name);
        }
        mp_write_key_text(writer, "id", id);
        mp_write_key_text(writer, "op", what);
    } else {
        sim_begin_request(writer, "transfers.answer", 3);
        mp_write_key_text(writer, "answer", what);
        mp_write_key_bool(writer, "confirm", mover->course == TAKES_BACK);
        mp_write_key_text(writer, "id", id);
    }
}

static void ask(struct mover *mover, enum side side, const char *what)
{
    const int index = mover->node[side];
    struct sim_request *request;
    struct mp_writer writer;

    if (world.nodes[index].node == NULL ||
        (mover->request != NULL && mover->request->open &&
         mover->request->link == mover->link) ||
        (mover->asked != NULL && strcmp(mover->asked, what) == 0 &&
         world.now_ms < mover->asked_ms + ASK_AGAIN_MS) ||
        (request = sim_open_request(index)) == NULL)
        return;
    request->asked = ASKED_OTHER;
    mover->request = request;
    mover->link = request->link;
    mover->asked = what;
    mover->asked_ms = world.now_ms;
    mover->by_hand |= mover->course == TAKES_BACK && strcmp(what, "withdraw") == 0;
    sim_trace("%s: %s at %s", mover->name, what, world.nodes[index].code);
    write_request(&writer, mover, what);
    sim_deliver_control(index, request->link, mp_writer_bytes(&writer));
}

static void operate(struct mover *mover)
{
    const enum transfer_state old = mover->state[OLD];
    const enum transfer_state new = mover->state[NEW];

    if (mover->course == ACCEPTS_UNHEARD && mover->offered && !world.healing &&
        world.nodes[mover->node[OLD]].node != NULL)
        return;
    if (!mover->born)
        ask(mover, OLD, "put");
    else if (!mover->offered)
        ask(mover, OLD, "offer");
    else if (old == TRANSFER_OFFERED && new == TRANSFER_NONE)
        ask(mover, NEW, mover->course == REFUSES ? "refuse" : "accept");
    else if (old == TRANSFER_RELEASED && new == TRANSFER_TAKEN && mover->course == THINKS_AGAIN)
        ask(mover, NEW, "refuse");
    else if (old == TRANSFER_REFUSED ||
             (old == TRANSFER_OFFERED && mover->course == WITHDRAWS) ||
             (old == TRANSFER_RELEASED && mover->course == TAKES_BACK))
        ask(mover, OLD, "withdraw");
    else if (old == TRANSFER_WITHDRAWN && new == TRANSFER_ARRIVED && mover->here[OLD] &&
             world.healing)
        ask(mover, OLD, "remove");
}

void sim_transfers_operate(void)
{
    for (size_t i = 0; i < mover_count; i++)
        operate(&movers[i]);
    sim_batches_operate();
}

/* --- what must hold ----------------------------------------------------------------------- */

static bool has_text(struct slice map, const char *key, const char *wanted)
{
    struct slice text;

    return mp_map_get_text(map, key, &text) && slice_is_text(text, wanted);
}

static void look_at_row(struct mover *mover, enum side side, struct store_txn *txn,
                        const struct change *row)
{
    struct slice own;
    struct transfer transfer;

    if (row->type == RECORD_MEMBER && has_text(row->value[TIER_HQ], "name", mover->name)) {
        mover->born = true;
        mover->here[side]++;
        if (!has_text(row->value[TIER_FEDERATION], "status", "active") ||
            !has_text(row->value[TIER_FEDERATION], "expires", EXPIRES) ||
            store_get_private(txn, row->id, &own) != OK || !has_text(own, "notes", mover->name))
            sim_fail("%s has lost fields on the way", mover->name);
    }
    if (row->type != RECORD_TRANSFER ||
        !transfer_read(row, world.nodes[mover->node[side]].code, &transfer))
        return;
    if (side == OLD && memcmp(transfer.member, mover->id, ID_SIZE) == 0) {
        mover->offered = true;
        memcpy(mover->transfer, transfer.id, ID_SIZE);
    }
    if (memcmp(transfer.id, mover->transfer, ID_SIZE) == 0)
        mover->state[side] = transfer.state;
}

static void look(struct mover *mover, enum side side)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const struct sim_node *sim = &world.nodes[mover->node[side]];
    struct store_feed feed;
    struct change row;

    if (store_begin_read(sim->node->turn->store, &txn) != OK ||
        store_get_feed(&txn, sim->code, &feed) != OK ||
        store_cursor_open(&txn, feed.tier[0].generation, TIERS_BOTH, 0, &cursor) != OK)
        return;
    mover->here[side] = 0;
    mover->state[side] = TRANSFER_NONE;
    while (store_cursor_next(&cursor, &row) == OK)
        look_at_row(mover, side, &txn, &row);
}

static void check(struct mover *mover, enum side side)
{
    const struct mover before = *mover;
    int count;

    look(mover, side);
    count = mover->here[OLD] + mover->here[NEW];
    world.hits[FAULT_TRANSFER] += mover->here[NEW] > before.here[NEW];
    if (side == OLD)
        mover->starts = world.nodes[mover->node[OLD]].starts;
    if (count > 1 && !(mover->by_hand && mover->state[OLD] == TRANSFER_WITHDRAWN))
        sim_fail("%s is counted twice", mover->name);
    if (count == 0 && mover->born && mover->state[OLD] != TRANSFER_RELEASED)
        sim_fail("%s is lost", mover->name);
    /* What a start finds was done before it. */
    if (before.state[OLD] == TRANSFER_OFFERED && mover->state[OLD] == TRANSFER_RELEASED &&
        before.starts == mover->starts)
        sim_batches_check_release(mover->name, mover->node[OLD], mover->node[NEW]);
}

void sim_transfers_check(int index)
{
    for (size_t i = 0; i < mover_count; i++)
        for (enum side side = OLD; side < SIDES; side++)
            if (movers[i].node[side] == index)
                check(&movers[i], side);
    sim_batches_check(index);
}

/* R24.10: around a count date, a transfer may rest for that long. */
int64_t sim_transfers_patience_ms(void)
{
    bool relocates = false;

    for (size_t k = 0; k < residents.count; k++)
        relocates |= residents.list[k].relocated && world.hits[FAULT_MIDNIGHT] != 0;
    return sim_transfers_settled() && !relocates ? 0 : 2 * CLOCKS_APART_S * 1000;
}

bool sim_transfers_settled(void)
{
    for (const struct mover *mover = movers; mover < movers + mover_count; mover++)
        if (!mover->offered || mover->state[OLD] != TRANSFER_NONE ||
            mover->state[NEW] != TRANSFER_NONE ||
            (mover->course >= ACCEPTS && !mover->here[NEW]) ||
            (mover->course == REFUSES && !mover->here[OLD]))
            return false;
    return sim_batches_settled();
}
