/* SPDX-License-Identifier: MPL-2.0 */
/* sim_dissolutions.c - Act as the operators who dissolve chapters, erase members and answer
 * offers.
 *
 * An operator repeats a command until it is acknowledged, and then only reads its reports.  HQ
 * must finish the work by itself, also after a restore.  The command is given again only if no
 * other node can remind HQ of it. */
#include "tests/sim/sim_dissolutions.h"

#include <string.h>

#include "daemon/recovery/reissue.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "proto/members/transfer.h"
#include "tests/sim/sim_applicants.h"
#include "tests/sim/sim_held.h"
#include "tests/sim/sim_residents.h"

#define LOOK_EVERY_MS 400
#define PATIENCE_MS 30000
#define REFUSALS_MAX 100
#define OFFERS_MAX 64
#define NOBODY (-1)

/* One operator's requests, which are made one at a time. */
struct call {
    struct sim_request *request;
    transport_link link;
    uint64_t state; /* of the asked node, see state_of() */
};

enum outcome { OUTCOME_NONE, OUTCOME_UNANSWERED, OUTCOME_REFUSED, OUTCOME_ANSWERED };

struct dissolution {
    bool wanted, acknowledged, done;
    bool commands; /* the open request is a command, and not a report */
    int receiver;
    int refusals;       /* of the command, in a row */
    unsigned witnesses; /* the nodes that have seen the chapter dissolved */
    struct call call;
};

struct erasure {
    bool active;
    bool may_have_happened;
    unsigned holders;   /* the nodes that have seen the member in the feed */
    unsigned witnesses; /* those that have then seen the member go */
    struct call call;
};

struct secretary {
    uint32_t refusals; /* still to give */
    int64_t away_until_ms;
    bool gone;
    bool was_refused; /* the last request */
    struct call call;
};

static struct {
    struct dissolution dissolutions[SIM_DISSOLUTION_NODES_MAX];
    struct erasure erasures[SIM_RESIDENTS_MAX];
    struct secretary secretaries[SIM_DISSOLUTION_NODES_MAX];
    int64_t look_at_ms;
    uint64_t dice;
} operators;

bool sim_has_dissolutions(void)
{
    return world.plan.faults >> FAULT_DISSOLVE & 1;
}

void sim_dissolutions_forget(void)
{
    memset(&operators, 0, sizeof operators);
    memset(&residents, 0, sizeof residents);
}

static bool is_revoked(int index)
{
    return residents.views[0].revoked >> index & 1;
}

bool sim_is_gone(int index)
{
    return index < SIM_DISSOLUTION_NODES_MAX && operators.secretaries[index].gone &&
           (!world.healing || operators.dissolutions[index].wanted);
}

/* --- requests ----------------------------------------------------------------------------- */

/* Return a number that changes whenever the node starts or any of its feeds advances. */
static uint64_t state_of(int index)
{
    const struct sim_node *sim = &world.nodes[index];
    uint64_t state = sim->starts;

    for (int i = 0; i < world.plan.nodes; i++)
        state = sim_mix(state, sim->seen[i].mark[0].seq + sim->seen[i].mark[1].seq);
    return state;
}

static void ask(struct call *call, int index, const struct mp_writer *writer)
{
    if ((call->request = sim_open_request(index)) == NULL)
        return;
    call->link = call->request->link;
    call->state = state_of(index);
    sim_deliver_control(index, call->link, mp_writer_bytes(writer));
}

static void hang_up(struct call *call)
{
    if (call->request != NULL && call->request->link == call->link)
        call->request->open = false;
    call->request = NULL;
}

/* Print the reply's texts and small numbers, without adding them to the trace's hash. */
static void print_reply(const struct sim_request *request)
{
    printf("  %s answers: ", world.nodes[request->node].code);
    for (size_t i = 4; i < request->reply_size; i++) {
        const uint8_t byte = request->reply[i];

        if (byte == 0xc2 || byte == 0xc3)
            printf(byte == 0xc3 ? "=yes" : "=no");
        else if (byte < ' ')
            printf("=%d", byte);
        else
            putchar(byte < 0x7f ? byte : ' ');
    }
    putchar('\n');
}

static enum outcome receive(struct call *call, struct slice *out_result)
{
    const struct sim_request *request = call->request;
    const bool is_ours = request != NULL && request->link == call->link;

    if (request == NULL || (is_ours && request->open && !request->answered &&
                            world.now_ms - request->at_ms < PATIENCE_MS))
        return OUTCOME_NONE;
    hang_up(call);
    if (!is_ours || !request->answered)
        return OUTCOME_UNANSWERED;
    if (world.trace)
        print_reply(request);
    return sim_read_reply(request, out_result) ? OUTCOME_ANSWERED : OUTCOME_REFUSED;
}

static bool may_ask(const struct call *call, int index)
{
    return call->request == NULL && world.nodes[index].node != NULL;
}

static bool says(struct slice result, const char *key)
{
    const struct slice value = mp_map_get(result, key);

    if (value.size == 0)
        sim_fail("a report lacks the key %s", key);
    return value.size == 1 && value.data[0] == 0xc3;
}

/* Return the nodes that a report lists as confirmed.  Leave out those that have been restored,
 * because an older copy may bring the data back until the node purges it again. */
static unsigned confirmed_in(int reporter, struct slice result)
{
    struct mp_reader reader;
    unsigned set = 0;

    mp_reader_init(&reader, mp_map_get(result, "confirmed"));
    for (size_t left = mp_read_array(&reader, SIM_DISSOLUTION_NODES_MAX); left > 0; left--) {
        const struct slice code = mp_read_raw(&reader, CODE_SIZE + 1);

        for (int i = 0; i < world.plan.nodes && code.size > 1; i++)
            if (slice_is_text(slice_of(code.data + 1, code.size - 1), world.nodes[i].code))
                set |= (unsigned)!world.restored[i] << i;
    }
    for (int i = 0; i < world.plan.nodes && says(result, "done"); i++)
        if (!world.restored[i] && !(set >> i & 1) && mp_map_get(result, "shut_out").size == 1)
            sim_fail("a purge is reported as done, and %s has not confirmed it",
                     world.nodes[i].code);
    /* A confirmation is not signed, so a flipped bit can raise it.  CURVE rules that out.
     * A chapter that the thief deceives takes its confirmations for HQ's. */
    return world.hits[FAULT_FLIP] != 0 || (reporter != 0 && world.hits[FAULT_IMPOSTOR] != 0)
               ? 0
               : set;
}

/* Check whether one of the nodes still has what it saw, and can offer it to HQ. */
static bool can_remind(unsigned witnesses)
{
    /* R14.11: what a retired key signed in another history may be a thief's work. */
    if (world.hq_gave_up || (world.tainted[0] && world.has_former_key[0]))
        return false;
    for (int i = 1; i < world.plan.nodes; i++)
        if ((witnesses >> i & 1) && !world.restored[i] && !is_revoked(i) &&
            !operators.dissolutions[i].wanted)
            return true;
    return false;
}

/* --- dissolving --------------------------------------------------------------------------- */

static int receiver_at_hq(int chapter)
{
    return sim_node_of(residents.views[0].into[chapter]);
}

static void choose_receiver(int chapter)
{
    struct dissolution *dissolution = &operators.dissolutions[chapter];
    int receiver;

    do
        receiver = (int)(sim_dice(&operators.dice) % (uint64_t)world.plan.nodes);
    while (receiver == chapter || is_revoked(receiver));
    dissolution->receiver = receiver;
    dissolution->acknowledged = false;
}

static void command_dissolution(int chapter)
{
    struct dissolution *dissolution = &operators.dissolutions[chapter];
    const bool repeats = receiver_at_hq(chapter) != NOBODY;
    const bool offers = dissolution->receiver != NOBODY;
    struct mp_writer writer;

    if (offers && is_revoked(dissolution->receiver))
        choose_receiver(chapter);
    sim_begin_request(&writer, "chapters.dissolve", 2u + repeats + offers);
    mp_write_key_text(&writer, "chapter", world.nodes[chapter].code);
    mp_write_key_bool(&writer, "confirm", true);
    if (repeats)
        mp_write_key_text(&writer, "remaining", offers ? "offer" : "purge");
    if (offers) {
        mp_write_key_text(&writer, "to", world.nodes[dissolution->receiver].code);
        residents.receivers[chapter] |= 1u << dissolution->receiver;
    } else {
        residents.disbanded |= 1u << chapter;
    }
    sim_trace("dissolve %s into %s", world.nodes[chapter].code,
              offers ? world.nodes[dissolution->receiver].code : "nobody");
    dissolution->commands = true;
    ask(&dissolution->call, 0, &writer);
}

static void ask_about_dissolution(int chapter)
{
    struct dissolution *dissolution = &operators.dissolutions[chapter];
    struct mp_writer writer;

    if (!dissolution->wanted || !may_ask(&dissolution->call, 0))
        return;
    if (dissolution->acknowledged && !(residents.views[0].dissolved >> chapter & 1)) {
        dissolution->done = false;
        dissolution->acknowledged = !world.healing || can_remind(dissolution->witnesses);
    } else if (dissolution->refusals >= REFUSALS_MAX && !is_revoked(chapter)) {
        dissolution->refusals = 0; /* go without the changes that HQ is waiting for */
        sim_operate(&(struct sim_action){ .kind = ACTION_REVOKE, .a = chapter });
    } else if (!dissolution->acknowledged) {
        command_dissolution(chapter);
    } else if (!dissolution->done || dissolution->call.state != state_of(0)) {
        sim_begin_request(&writer, "chapters.dissolve", 1);
        mp_write_key_text(&writer, "chapter", world.nodes[chapter].code);
        dissolution->commands = false;
        ask(&dissolution->call, 0, &writer);
    }
}

static void read_dissolution(int chapter, struct slice result)
{
    struct dissolution *dissolution = &operators.dissolutions[chapter];
    const unsigned confirmed = confirmed_in(0, result);
    uint64_t refused = 0;

    if (!mp_map_get_uint(result, "refused", &refused))
        sim_fail("the report of a dissolution lacks the number of refusals");
    world.hits[FAULT_DISSOLVE] += says(result, "done") && !dissolution->done;
    dissolution->done = says(result, "done");
    if (dissolution->done && residents.views[0].members[chapter] != 0)
        sim_fail("the dissolution of %s is reported as done, and its feed has members",
                 world.nodes[chapter].code);
    for (int i = 0; i < world.plan.nodes; i++)
        if ((confirmed >> i & 1) && (residents.disbanded >> chapter & 1))
            sim_check_chapter_purged(i, chapter);
    if (refused != 0 && !dissolution->commands)
        choose_receiver(chapter);
}

static void hear_about_dissolution(int chapter)
{
    struct dissolution *dissolution = &operators.dissolutions[chapter];
    struct slice result;
    const enum outcome outcome = receive(&dissolution->call, &result);

    for (int i = 1; i < world.plan.nodes; i++)
        dissolution->witnesses |= (residents.views[i].dissolved >> chapter & 1) << i;
    if (outcome != OUTCOME_NONE)
        dissolution->refusals = outcome == OUTCOME_REFUSED ? dissolution->refusals + 1 : 0;
    if (outcome == OUTCOME_ANSWERED) {
        dissolution->acknowledged |= dissolution->commands;
        read_dissolution(chapter, result);
    } else if (outcome != OUTCOME_NONE) {
        dissolution->done = false;
        /* A chapter without members takes no other receiver. */
        dissolution->acknowledged |=
            (residents.views[0].dissolved >> chapter & 1) &&
            (residents.views[0].members[chapter] == 0 || receiver_at_hq(chapter) == NOBODY);
    }
}

/* --- erasing ------------------------------------------------------------------------------ */

static bool sees(int index, size_t k, int feed)
{
    return residents.views[index].feeds_with[k] >> feed & 1;
}

static void begin_erasure(int feed, uint32_t draw)
{
    const int index = is_revoked(feed) ? 0 : feed;

    for (size_t i = 0; i < residents.count; i++) {
        const size_t k = (draw + i) % residents.count;
        struct sim_erasure_wish *wish = &residents.list[k].erasure;

        if (wish->asked || !sees(index, k, feed))
            continue;
        *wish = (struct sim_erasure_wish){ .asked = true, .node = index, .feed = feed };
        memcpy(wish->id, residents.list[k].ids[feed], ID_SIZE);
        operators.erasures[k] = (struct erasure){ .active = true };
        return;
    }
}

/* Check whether a restore may have destroyed every trace of the erasure. */
static bool may_be_forgotten(size_t k)
{
    const struct sim_erasure_wish *wish = &residents.list[k].erasure;

    return world.restored[wish->node] &&
           (wish->node == wish->feed || !can_remind(operators.erasures[k].witnesses));
}

static void ask_about_erasure(size_t k)
{
    struct sim_resident *resident = &residents.list[k];
    struct sim_erasure_wish *wish = &resident->erasure;
    struct erasure *erasure = &operators.erasures[k];
    struct mp_writer writer;
    char id[UUID_TEXT_SIZE];

    if (erasure->active && wish->node != 0 && is_revoked(wish->node) &&
        erasure->call.request == NULL) { /* only HQ can still erase the member */
        wish->node = 0;
        wish->acknowledged = wish->done = wish->clean = false;
    }
    if (!erasure->active || !may_ask(&erasure->call, wish->node))
        return;
    if (wish->acknowledged && sees(wish->node, k, wish->feed)) {
        if (!world.healing || !may_be_forgotten(k))
            return;
        wish->acknowledged = wish->done = wish->clean = false;
    }
    if (wish->done && erasure->call.state == state_of(wish->node))
        return;
    if (!wish->acknowledged) {
        wish->in_transit |= resident->relocated || residents.receivers[wish->feed] != 0;
        sim_trace("erase %s at %s", resident->name, world.nodes[wish->node].code);
    }
    wish->repeated |= wish->acknowledged && may_be_forgotten(k);
    uuid_format(wish->id, id);
    sim_begin_request(&writer, "members.erase", 1);
    mp_write_key_text(&writer, "id", id);
    ask(&erasure->call, wish->node, &writer);
}

static void read_erasure(struct sim_resident *resident, struct slice result)
{
    struct sim_erasure_wish *wish = &resident->erasure;
    const unsigned confirmed = confirmed_in(wish->node, result);
    char id[UUID_TEXT_SIZE];

    world.hits[FAULT_CUSTODY] +=
        says(result, "done") && !wish->done && wish->node != wish->feed;
    wish->acknowledged = true;
    wish->done = says(result, "done");
    wish->clean = says(result, "clean");
    /* A machine that was rolled back uses sequence numbers again that others have confirmed. */
    for (int i = 0; i < world.plan.nodes && !world.tainted[wish->node]; i++)
        if ((confirmed >> i & 1) && !wish->in_transit)
            sim_check_resident_purged(i, resident, wish->feed);
    if (wish->clean && world.losses == 0)
        sim_held_check_gone(resident->name);
    /* The id was that of a former membership, and the report names the present one. */
    uuid_format(resident->ids[wish->feed], id);
    if (wish->in_transit && memcmp(wish->id, resident->ids[wish->feed], ID_SIZE) != 0 &&
        memmem(result.data, result.size, id, strlen(id)) != NULL) {
        memcpy(wish->id, resident->ids[wish->feed], ID_SIZE);
        wish->acknowledged = wish->done = wish->clean = false;
    }
}

static void hear_about_erasure(size_t k)
{
    struct sim_erasure_wish *wish = &residents.list[k].erasure;
    struct erasure *erasure = &operators.erasures[k];
    struct slice result;
    const enum outcome outcome = receive(&erasure->call, &result);
    /* A restored HQ also takes a member out of the feed by handing them over. */
    const bool may_move =
        wish->in_transit || (world.restored[0] && residents.receivers[wish->feed] != 0);

    for (int i = 1; i < world.plan.nodes && erasure->active; i++) {
        erasure->holders |= (unsigned)sees(i, k, wish->feed) << i;
        if (wish->acknowledged && !may_move && !sees(i, k, wish->feed) &&
            (residents.views[i].custody >> wish->feed & 1))
            erasure->witnesses |= erasure->holders & 1u << i;
    }
    erasure->may_have_happened |= outcome == OUTCOME_ANSWERED || outcome == OUTCOME_UNANSWERED;
    if (outcome == OUTCOME_ANSWERED)
        read_erasure(&residents.list[k], result);
    else if (outcome != OUTCOME_NONE)
        wish->done = wish->clean = false;
    /* The member has left the feed meanwhile, or a restored HQ has no revoked feed. */
    if (outcome == OUTCOME_REFUSED && world.nodes[wish->node].node != NULL &&
        !world.nodes[wish->node].node->signing->recovering &&
        (!wish->acknowledged || world.restored[wish->node]) &&
        (!sees(wish->node, k, wish->feed) ||
         (wish->node != wish->feed && !is_revoked(wish->feed)))) {
        erasure->active = false;
        wish->asked = erasure->may_have_happened;
    }
}

/* --- offers ------------------------------------------------------------------------------- */

static void relocate(int from, int to, uint32_t draw)
{
    for (size_t i = 0; i < residents.count && world.nodes[from].node != NULL; i++) {
        const size_t k = (draw + i) % residents.count;
        struct sim_request *request;
        struct mp_writer writer;
        char id[UUID_TEXT_SIZE];

        if (residents.list[k].relocated || residents.list[k].erasure.asked ||
            !sees(from, k, from) || (request = sim_open_request(from)) == NULL)
            continue;
        residents.list[k].relocated = true;
        residents.list[k].destination = 1u << to;
        uuid_format(residents.list[k].ids[from], id);
        sim_begin_request(&writer, "members.transfer", 2);
        mp_write_key_text(&writer, "id", id);
        mp_write_key_text(&writer, "to", world.nodes[to].code);
        request->asked = ASKED_OTHER;
        sim_trace("offer %s to %s", residents.list[k].name, world.nodes[to].code);
        sim_deliver_control(from, request->link, mp_writer_bytes(&writer));
        return;
    }
}

struct offers {
    struct transfer list[OFFERS_MAX]; /* without their boxes */
    size_t count;
    bool in_progress; /* a transfer from or to the node has not ended */
};

static bool has_own_row(struct store_txn *txn, const struct node *node, const uint8_t *id)
{
    struct store_row row;

    return store_get_row(txn, feeds_own(node)->stored.tier[0].generation, id, &row) == OK &&
           !value_is_removal(row.value[TIER_FEDERATION]);
}

static void find_offers_in(struct store_txn *txn, const struct node *node,
                           const struct node_feed *held, struct offers *offers)
{
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const uint32_t generation = held->stored.tier[TIER_FEDERATION].generation;
    uint8_t member[ID_SIZE];
    struct transfer transfer;
    struct change row;

    if (generation == 0 ||
        store_cursor_open(txn, generation, TIERS_FEDERATION, 0, &cursor) != OK)
        return;
    while (store_cursor_next(&cursor, &row) == OK && offers->count < OFFERS_MAX) {
        if (row.type != RECORD_TRANSFER || !transfer_read(&row, held->stored.origin, &transfer))
            continue;
        /* The answer to a void offer stays until HQ's feed has passed that offer's number. */
        if (world.hq_gave_up && transfer.state == TRANSFER_ARRIVED &&
            strcmp(transfer.from, "hq") == 0 &&
            transfer.answers > world.nodes[0].seen[0].mark[TIER_FEDERATION].seq)
            continue;
        /* A request for lost fields (R24.16) is no offer.  The final checks look at its
         * result. */
        transfer_new_member(&transfer, member);
        offers->in_progress |=
            held->replica.own && transfer.state != TRANSFER_REFUSED &&
            !(transfer.state == TRANSFER_TAKEN && has_own_row(txn, node, member));
        if ((transfer.state == TRANSFER_OFFERED || transfer.state == TRANSFER_RELEASED) &&
            strcmp(transfer.to, node->self->code) == 0 && !has_own_row(txn, node, transfer.id))
            offers->list[offers->count++] = transfer;
    }
}

static void find_offers(int index, struct offers *out_offers)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const struct node *node = world.nodes[index].node;

    out_offers->count = 0;
    out_offers->in_progress = false;
    if (store_begin_read(node->turn->store, &txn) != OK)
        return;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *held = node->feeds->list[i];

        if (!(residents.views[index].revoked >> sim_node_of(held->stored.origin) & 1))
            find_offers_in(&txn, node, held, out_offers);
    }
}

/* The writers' members share e-mail addresses, so they need a confirmation.  A resident gets
 * one at the second try, unless an operator has erased the person. */
static void answer_offer(int index, const struct transfer *offer)
{
    struct secretary *secretary = &operators.secretaries[index];
    const struct sim_resident *resident = sim_resident_of(offer->member);
    const bool refuses =
        secretary->refusals > 0 ||
        (secretary->was_refused &&
         (resident != NULL ? resident->erasure.asked : sim_applicant_is_erased(offer->member)));
    struct mp_writer writer;
    char id[UUID_TEXT_SIZE];

    secretary->refusals -= secretary->refusals > 0;
    uuid_format(offer->id, id);
    sim_begin_request(&writer, "transfers.answer", 3);
    mp_write_key_text(&writer, "answer", refuses ? "refuse" : "accept");
    mp_write_key_bool(&writer, "confirm", resident == NULL || secretary->was_refused);
    mp_write_key_text(&writer, "id", id);
    sim_trace("%s %s %s", world.nodes[index].code, refuses ? "refuses" : "accepts",
              resident != NULL ? resident->name : id);
    ask(&secretary->call, index, &writer);
}

static void accept_all(int index)
{
    struct mp_writer writer;

    sim_begin_request(&writer, "transfers.answer_all", 1);
    mp_write_key_text(&writer, "answer", "accept");
    sim_trace("%s accepts all", world.nodes[index].code);
    ask(&operators.secretaries[index].call, index, &writer);
}

/* R25.7: these records are never removed, so they come back without the operator. */
static enum status check_undecided(void *context, const struct surplus_item *item)
{
    if (item->here == SURPLUS_GONE &&
        (item->row->type == RECORD_ERASURE || item->row->type == RECORD_ARRIVAL))
        sim_fail("%s leaves an erasure or an arrival to its operator", (const char *)context);
    return OK;
}

/* R21.24 e: the node confirms no purge of its own feed until its operator has decided. */
static void adopt_surplus(int index)
{
    struct secretary *secretary = &operators.secretaries[index];
    struct mp_writer writer;

    if (!world.healing || !may_ask(&secretary->call, index) || is_revoked(index) ||
        !sim_must_decide_on_surplus(world.nodes[index].node))
        return;
    sim_must(reissue_list(world.nodes[index].node, check_undecided, world.nodes[index].code),
             "surplus");
    store_abort(&world.nodes[index].node->turn->txn);
    sim_begin_request(&writer, secretary->was_refused ? "surplus.discard" : "surplus.adopt", 0);
    sim_trace("%s decides on its surplus", world.nodes[index].code);
    ask(&secretary->call, index, &writer);
}

static void answer_offers(int index)
{
    static struct offers offers;
    struct secretary *secretary = &operators.secretaries[index];

    if (!may_ask(&secretary->call, index) || (residents.views[index].revoked >> index & 1) ||
        (world.now_ms < secretary->away_until_ms && !world.healing))
        return;
    find_offers(index, &offers);
    if (offers.count > 1 && secretary->refusals == 0 && !secretary->was_refused &&
        sim_dice(&operators.dice) % 2 == 0)
        accept_all(index);
    else if (offers.count != 0)
        answer_offer(index, &offers.list[sim_dice(&operators.dice) % offers.count]);
}

static void hear_about_offers(int index)
{
    struct secretary *secretary = &operators.secretaries[index];
    struct slice result;
    const enum outcome outcome = receive(&secretary->call, &result);

    if (outcome != OUTCOME_NONE)
        secretary->was_refused = outcome == OUTCOME_REFUSED;
    if (outcome == OUTCOME_ANSWERED && sim_dice(&operators.dice) % 4 != 0)
        answer_offers(index);
}

/* --- the plan's actions, and the operators' rounds ---------------------------------------- */

static void want_dissolution(int chapter, int receiver)
{
    struct dissolution *dissolution = &operators.dissolutions[chapter];

    if (chapter == 0 || chapter == receiver)
        return;
    hang_up(&dissolution->call);
    dissolution->wanted = true;
    dissolution->acknowledged = dissolution->done = false;
    dissolution->receiver = receiver;
    ask_about_dissolution(chapter);
}

void sim_dissolutions_act(const struct sim_action *action)
{
    if (!sim_has_dissolutions())
        return;
    switch (action->kind) {
    case ACTION_DISSOLVE:
    case ACTION_DISBAND:
        want_dissolution(action->a, action->kind == ACTION_DISSOLVE ? action->b : NOBODY);
        break;
    case ACTION_FORGET:
        begin_erasure(action->a, action->value);
        break;
    case ACTION_RELOCATE:
        relocate(action->a, action->b, action->value);
        break;
    case ACTION_DECLINE:
        operators.secretaries[action->a].refusals = action->value;
        break;
    case ACTION_HESITATE:
        operators.secretaries[action->a].away_until_ms = world.now_ms + action->value;
        break;
    default:
        operators.secretaries[action->a].gone = action->a != 0;
        if (action->a != 0)
            sim_stop(action->a);
        break;
    }
}

int64_t sim_dissolutions_next_ms(void)
{
    return sim_has_dissolutions() && world.founded_ms != 0 ? operators.look_at_ms : INT64_MAX;
}

void sim_dissolutions_operate(void)
{
    if (sim_dissolutions_next_ms() == INT64_MAX || sim_failed())
        return;
    for (int i = 0; i < world.plan.nodes; i++) {
        hear_about_dissolution(i);
        hear_about_offers(i);
    }
    for (size_t k = 0; k < residents.count; k++)
        hear_about_erasure(k);
    if (world.now_ms < operators.look_at_ms)
        return;
    operators.dice ^= world.plan.seed;
    operators.look_at_ms = world.now_ms + LOOK_EVERY_MS;
    for (int i = 0; i < world.plan.nodes; i++) {
        ask_about_dissolution(i);
        adopt_surplus(i);
        answer_offers(i);
    }
    for (size_t k = 0; k < residents.count; k++)
        ask_about_erasure(k);
}

const char *sim_dissolutions_unsettled(void)
{
    static struct offers offers;

    for (int i = 0; i < world.plan.nodes && sim_has_dissolutions(); i++) {
        const struct dissolution *dissolution = &operators.dissolutions[i];

        if (dissolution->wanted && (!dissolution->acknowledged || !dissolution->done ||
                                    dissolution->call.state != state_of(0)))
            return "a dissolution";
        if (sim_is_shut_out(i))
            continue;
        find_offers(i, &offers);
        if (offers.in_progress)
            return "an offer";
    }
    for (size_t k = 0; k < residents.count; k++) {
        const struct sim_erasure_wish *wish = &residents.list[k].erasure;

        if (operators.erasures[k].active &&
            (!wish->done || operators.erasures[k].call.state != state_of(wish->node)))
            return "the erasure of a resident";
    }
    return NULL;
}
