/* SPDX-License-Identifier: MPL-2.0 */
/* sim_impostor.c - Run a stolen copy of HQ's directory, and check that it gains nothing from a
 * node that has followed HQ to its next key.
 *
 * The impostor is the real daemon, but the thief makes it sign although it is a copy. */
#include <sodium.h>
#include <string.h>

#include "daemon/own/write.h"
#include "daemon/trust/closure.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "tests/sim/sim_applications.h"
#include "tests/sim/sim_dissolutions.h"
#include "tests/sim/sim_replacements.h"

#define KEYS_MAX 32
#define HEADS_MAX 256
#define LATE_NAME "forged too late" /* marks an entry that was signed after the replacement */
#define FORGED_EPOCHS 10

static struct {
    bool active;
    int stolen; /* the number of the connection key */
    struct sign_key sign;
    bool diverted[SIM_NODES_MAX];
    uint8_t keys[KEYS_MAX][KEY_SIZE]; /* signing and connection keys */
    size_t key_count;
    uint8_t heads[HEADS_MAX][HASH_SIZE]; /* signed after the replacement */
    size_t head_count;
} thief;

void sim_impostor_forget(void)
{
    memset(&thief, 0, sizeof thief);
}

bool sim_is_diverted(int index)
{
    return thief.diverted[index] && !world.healing;
}

bool sim_thief_has(const uint8_t key[KEY_SIZE])
{
    for (size_t i = 0; i < thief.key_count; i++)
        if (memcmp(thief.keys[i], key, KEY_SIZE) == 0)
            return true;
    return false;
}

static void take_key(const uint8_t key[KEY_SIZE])
{
    if (!sim_thief_has(key) && thief.key_count < KEYS_MAX)
        memcpy(thief.keys[thief.key_count++], key, KEY_SIZE);
}

static bool is_safe(int index)
{
    return thief.active && sim_followed(index) > thief.stolen;
}

/* The succession and the closure come before the notice, but a full queue or a failed turn can
 * lose them.  HQ sends them again when the chapter connects, and lists it until then. */
static bool knows_signing_key(int index)
{
    return is_safe(index) &&
           !(sim_is_listed(index) && world.hits[FAULT_DROP] + world.hits[FAULT_NO_MEMORY] +
                                             world.hits[FAULT_DISK_FULL] !=
                                         0);
}

/* --- the thief ---------------------------------------------------------------------------- */

static void member_id(bool late, uint8_t out_id[ID_SIZE])
{
    uint64_t dice = late;

    sim_draw_id(&dice, out_id);
}

static void ask(const struct mp_writer *writer)
{
    struct sim_request *request = sim_open_request(world.plan.nodes);

    if (request == NULL)
        return;
    request->asked = ASKED_OTHER;
    sim_deliver_control(world.plan.nodes, request->link, mp_writer_bytes(writer));
}

static void forge_member(void)
{
    struct mp_writer writer;
    uint8_t id[ID_SIZE];
    char text[UUID_TEXT_SIZE];

    member_id(is_safe(0), id);
    uuid_format(id, text);
    sim_begin_request(&writer, "members.apply", 1);
    mp_write_text(&writer, "ops");
    mp_write_array(&writer, 1);
    mp_write_map(&writer, 3);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 2);
    mp_write_key_text(&writer, "kind", "affiliate");
    mp_write_key_text(&writer, "name", "the thief");
    mp_write_key_text(&writer, "id", text);
    mp_write_key_text(&writer, "op", "put");
    ask(&writer);
}

static void forge_entry(struct node *node, enum sim_forgery forgery, int chapter)
{
    const bool of_hq = forgery == FORGERY_CURVE_KEY || forgery == FORGERY_EPOCH ||
                       forgery == FORGERY_OBSTACLES;
    const struct roster_node *place = roster_find(node, world.nodes[of_hq ? 0 : chapter].code);
    struct roster_entry entry = place->entry;

    (void)snprintf(entry.name, sizeof entry.name, is_safe(0) ? LATE_NAME : "forged");
    if (forgery == FORGERY_SUSPENSION || forgery == FORGERY_OBSTACLES)
        entry.state = CHAPTER_SUSPENDED;
    if (forgery == FORGERY_REVOCATION)
        entry.state = CHAPTER_REVOKED;
    if (forgery == FORGERY_OBSTACLES) {
        entry.address[0] = '\0';
        entry.records_max = 1;
    }
    if (forgery == FORGERY_EPOCH)
        entry.epoch += FORGED_EPOCHS;
    if (forgery == FORGERY_CURVE_KEY) {
        randombytes_buf(entry.curve_key, KEY_SIZE);
        take_key(entry.curve_key);
    }
    (void)turn_check(node, write_entry(node, &entry));
}

static void forge(enum sim_forgery forgery, int chapter)
{
    struct sim_node *sim = &world.nodes[world.plan.nodes];
    const struct node *hq = world.nodes[0].node;
    struct node *node = sim->node;
    struct mp_writer writer;
    const char *error;
    const char *remedy;

    if (node == NULL || !sim->impostor)
        return;
    /* HQ would fetch it as its own, and the operator would have to go back to a backup. */
    if (forgery == FORGERY_REVOCATION && (sim_has_dissolutions() || sim_has_applications()) &&
        !is_safe(0))
        return;
    world.active = world.plan.nodes;
    node->signing->own_epoch.wanted = node->signing->proven_epoch = 0;
    node->signing->proven_seq = 0;
    node->signing->phase = EPOCH_SIGNING;
    node->signing->recovering = feeds_own(node)->replica.feed.recovering = false;
    node->signing->hello_done = true;
    sim->wake_at_ms = world.now_ms;
    if (signing_ready(node, &error, &remedy) != OK || feeds_own(node)->building)
        return;
    sim_trace("forgery %d", (int)forgery);
    world.tainted[0] = world.thief_signed = true;
    if (forgery == FORGERY_NEW_EPOCH) {
        if (hq != NULL && hq->hq_closure->bytes.size != 0)
            closure_take(node,
                         slice_of(hq->hq_closure->bytes.bytes, hq->hq_closure->bytes.size));
    } else if (forgery == FORGERY_MEMBER) {
        forge_member();
    } else if (forgery == FORGERY_SUCCESSION) {
        sim_begin_request(&writer, "keys.rotate", 0);
        ask(&writer);
    } else {
        forge_entry(node, forgery, chapter);
    }
}

static void copy(void)
{
    const struct node *node;

    if (!sim_start_impostor())
        return;
    node = world.nodes[world.plan.nodes].node;
    thief.active = true;
    thief.stolen = sim_number_of_key(node->self->identity.curve_public);
    if (thief.stolen < 0) /* HQ has crashed before the simulator saw its new key */
        thief.stolen = sim_followed(0) + 1;
    take_key(node->self->identity.curve_public);
    thief.sign = node->self->identity.sign;
}

void sim_impostor_act(const struct sim_action *action)
{
    if (action->kind == ACTION_COPY) {
        copy();
    } else if (action->kind == ACTION_DIVERT) {
        thief.diverted[action->a] = thief.active && action->value != 0;
        sim_network_break(action->a, action->value != 0 ? 0 : world.plan.nodes);
    } else if (thief.active) {
        forge((enum sim_forgery)action->value, action->a);
        if (knows_signing_key(action->b))
            sim_send_theft(0, action->b, &thief.sign);
    }
}

/* --- what must hold ----------------------------------------------------------------------- */

static const struct feed_mark *mark_of_hq(const struct node *node)
{
    return feeds_mark(node, feeds_find(node, "hq"), TIER_FEDERATION);
}

/* Remember the impostor's keys and heads. */
static void watch(const struct node *node)
{
    const struct feed *feed = &feeds_own(node)->replica.feed;

    if (signing_own_key_in_force(node))
        take_key(node->self->identity.sign.public_key);
    for (size_t i = 0; i < feed->head_count; i++)
        if (sim_note_forged(0, &feed->heads[i]) && is_safe(0) && thief.head_count < HEADS_MAX)
            memcpy(thief.heads[thief.head_count++], feed->heads[i].hash, HASH_SIZE);
    for (size_t i = 0; i < node->roster->count; i++) {
        const struct roster_entry *entry = &node->roster->list[i]->entry;

        if (entry->custody)
            (void)sim_note_forged(
                sim_node_of(entry->code),
                feeds_mark(node, feeds_find(node, entry->code), TIER_FEDERATION));
    }
}

bool sim_is_forged(const struct feed_mark *mark)
{
    for (size_t i = 0; i < thief.head_count; i++)
        if (memcmp(thief.heads[i], mark->hash, HASH_SIZE) == 0)
            return true;
    return false;
}

static bool has_late_forgery(const struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    const struct store_feed *feed = &node->feeds->list[feeds_find(node, "hq")]->stored;
    struct store_row row;
    uint8_t id[ID_SIZE];

    for (size_t i = 0; i < node->roster->count; i++)
        if (strcmp(node->roster->list[i]->entry.name, LATE_NAME) == 0)
            return true;
    member_id(true, id);
    return feed->tier[0].generation != 0 && store_begin_read(node->turn->store, &txn) == OK &&
           store_get_row(&txn, feed->tier[0].generation, id, &row) == OK;
}

static void check_trust(const struct sim_node *sim)
{
    struct node *node = sim->node;
    const struct feed_mark *mark = mark_of_hq(node);

    for (size_t i = 0; i < node->links->count; i++)
        if (sim_thief_has(node->links->list[i].key))
            sim_fail("%s has followed, and has a link with the thief's key", sim->code);
    for (size_t i = 0; i < thief.key_count && !node->self->is_hq; i++)
        if (roster_admit(node, PORT_ROUTER, thief.keys[i]))
            sim_fail("%s has followed, and admits the thief's key", sim->code);
    /* A token has only the connection key.  The chain comes before HQ's first hello. */
    if (!knows_signing_key((int)(sim - world.nodes)) ||
        (world.rekeyed[sim - world.nodes] != 0 && mark->seq == 0))
        return;
    if (sim_thief_has(hq_keys_newest(node)))
        sim_fail("%s has followed, and takes the thief's signing key for HQ's", sim->code);
    if (sim_is_forged(mark) && memcmp(sim->seen[0].mark[0].hash, mark->hash, HASH_SIZE) != 0)
        sim_fail("%s has followed, and takes a head that the thief signed later", sim->code);
}

void sim_impostor_check(int index)
{
    const struct sim_node *sim = &world.nodes[index];

    if (sim->impostor)
        watch(sim->node);
    else if (is_safe(index))
        check_trust(sim);
    if (index == 0 && world.tainted[0] && is_safe(0) && has_late_forgery(sim->node))
        sim_fail("HQ has adopted what the thief signed after the replacement");
}

void sim_impostor_check_sent(int from, int to, struct slice message)
{
    if (!world.nodes[to].impostor)
        return;
    world.hits[FAULT_IMPOSTOR]++;
    if (is_safe(from))
        sim_fail("%s has followed, and sends the impostor a message of type %u",
                 world.nodes[from].code, wire_type_of(message));
}

/* The other checks accept a fork that all nodes have seen.  This one must end. */
const char *sim_impostor_unsettled(void)
{
    const struct node *hq = world.nodes[0].node;

    if (!is_safe(0))
        return NULL;
    if (hq->signing->recovering)
        return "HQ's recovery";
    for (int i = 0; i < world.plan.nodes; i++) {
        const struct node *node = world.nodes[i].node;

        if (sim_is_shut_out(i))
            continue;
        if (memcmp(mark_of_hq(node)->hash, mark_of_hq(hq)->hash, HASH_SIZE) != 0 ||
            node->feeds->list[feeds_find(node, "hq")]->replica.feed.freeze != FREEZE_NONE)
            return "the thief's history";
    }
    if (world.hits[FAULT_ROLLBACK] == 0 || !world.restored[0])
        world.tainted[0] = world.forked[0] = false; /* so all of the final checks apply */
    return NULL;
}
