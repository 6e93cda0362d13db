/* SPDX-License-Identifier: MPL-2.0 */
/* sim_held.c - Check that held files become current, keep what only they have, lose erased
 * people, and cost nothing while nobody writes. */
#include <stdlib.h>
#include <string.h>

#include "daemon/erasure/progress.h"
#include "daemon/erasure/purge.h"
#include "daemon/held/holding.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/self.h"
#include "tests/sim/sim_held.h"

#define ASK_MS 100    /* how often an operator looks at an erasure */
#define DROP_MS 12000 /* after the faults, operators need this long to drop an earlier file */
#define SEND_MS 3000  /* to notice a change, and to send the file */
#define CREDIT_BYTES 100000

/* The files that a holder had of an owner after its last turn. */
struct kept {
    bool is_known;
    const struct sim_held_file *files[2];
};

static struct {
    struct kept *kept;          /* by holder and owner */
    bool is_clean[SIM_OPS_MAX]; /* the erasure has been checked, or a loss came after it */
    int64_t asked_ms[SIM_NODES_MAX];
    int64_t healed_ms;
    bool has_dropped;                 /* an operator has deleted an earlier file */
    uint64_t activity[SIM_NODES_MAX]; /* a sum of changes, compactions and links */
    int64_t active_ms;                /* when that last changed at any node */
    unsigned idle_messages;
} state;

static const enum shelf_slot slots[] = { SHELF_NEWEST, SHELF_EARLIER };

void sim_held_forget(void)
{
    free(state.kept);
    memset(&state, 0, sizeof state);
    state.kept =
        calloc((size_t)world.plan.nodes * (size_t)world.plan.nodes, sizeof *state.kept);
    ASSERT(state.kept != NULL);
    sim_held_files_forget();
    sim_held_loss_forget();
}

bool sim_is_held_message(struct slice message)
{
    const unsigned type = wire_type_of(message);

    return type >= WIRE_HELD_OFFER && type <= WIRE_HELD_HOLDERS;
}

void sim_held_note_sent(int from, struct slice message)
{
    const int64_t quiet_s =
        world.plan.held_quiet_s != 0 ? world.plan.held_quiet_s : HELD_QUIET_S;

    state.idle_messages += world.now_ms > state.active_ms + 1000 * quiet_s + SEND_MS;
    sim_trace("%s sends held message %u of %zu bytes", world.nodes[from].code,
              wire_type_of(message), message.size);
    if (wire_type_of(message) == WIRE_HELD_RECEIPT)
        sim_held_note_receipt(from, message);
}

static bool is_enrolled(int index)
{
    const struct node *hq = world.nodes[0].node;
    const struct roster_node *place =
        hq != NULL ? roster_find(hq, world.nodes[index].code) : NULL;

    return place != NULL && place->entry.state == CHAPTER_ENROLLED;
}

/* --- a worse file never destroys a better one --------------------------------------------- */

static struct kept kept_by(int holder, int owner)
{
    return (struct kept){ true,
                          { sim_held_file(holder, owner, SHELF_NEWEST),
                            sim_held_file(holder, owner, SHELF_EARLIER) } };
}

/* Each write has a higher number than all before it. */
static uint32_t newest_note(const struct kept *kept, const struct sim_op *op)
{
    const uint32_t one = sim_note_of(sim_held_private(kept->files[0], op->id));
    const uint32_t other = sim_note_of(sim_held_private(kept->files[1], op->id));

    return one > other ? one : other;
}

static bool may_be_deleted(const struct sim_op *op, uint32_t note)
{
    bool is_later = false;

    for (size_t i = 0; i < op->told_count; i++) {
        if (is_later && op->told[i] == 0)
            return true;
        is_later |= op->told[i] == note;
    }
    return op->erasure != NOT_ERASED || op->erasure_lost ||
           op->told_count == COUNT_OF(op->told);
}

/* The files of a revoked node are deleted, and an earlier one expires. */
static bool may_let_go(int holder, int owner)
{
    const struct node *node = world.nodes[holder].node;

    for (int i = 0; i < 2; i++) {
        const struct roster_node *place =
            roster_find(node, world.nodes[i ? holder : owner].code);

        if (place != NULL && place->entry.state == CHAPTER_REVOKED)
            return true;
    }
    return state.has_dropped || world.slept_ms != 0 || world.nodes[holder].clock_moved ||
           world.nodes[0].clock_moved;
}

/* A holder that HQ has replaced deletes a file if the owner still has all of it, or HQ has the
 * guest's file itself. */
static bool owner_has(const struct sim_op *op, uint32_t note)
{
    const struct kept at_hq = op->origin != 0 ? kept_by(0, op->origin) : (struct kept){};

    return op->backup_note >= note || note > world.values_at_loss[op->origin] ||
           newest_note(&at_hq, op) >= note;
}

static void check_kept(int holder, int owner)
{
    struct kept *before = &state.kept[holder * world.plan.nodes + owner];
    const struct kept now = kept_by(holder, owner);
    const bool has_changed =
        now.files[0] != before->files[0] || now.files[1] != before->files[1];

    for (const struct sim_op *op = world.ops;
         before->is_known && has_changed && op < world.ops + world.op_count; op++) {
        const uint32_t note = op->origin == owner ? newest_note(before, op) : 0;

        if (note == 0 || newest_note(&now, op) >= note || may_be_deleted(op, note) ||
            may_let_go(holder, owner) || (now.files[0] == NULL && owner_has(op, note)))
            continue;
        sim_fail("%s has let go of the only file of %s with note %u", world.nodes[holder].code,
                 world.nodes[owner].code, note);
    }
    *before = now;
}

void sim_held_note_loss(int index)
{
    sim_held_forget_node(index);
    for (int other = 0; other < world.plan.nodes; other++) {
        state.kept[index * world.plan.nodes + other].is_known = false;
        if (other != index && world.nodes[other].node != NULL)
            state.kept[other * world.plan.nodes + index] = kept_by(other, index);
    }
    for (size_t i = 0; i < world.op_count; i++)
        state.is_clean[i] |= world.ops[i].erasure != NOT_ERASED;
}

/* --- erasure ------------------------------------------------------------------------------ */

/* Fail if a file at an enrolled node has the member, or else the text. */
static void check_gone(const struct sim_op *op, const char *text)
{
    for (int holder = 0; holder < world.plan.nodes; holder++)
        for (int owner = 0; owner < world.plan.nodes && is_enrolled(holder); owner++)
            for (size_t i = 0; i < COUNT_OF(slots); i++) {
                const struct sim_held_file *file = sim_held_file(holder, owner, slots[i]);

                if (file != NULL && (op != NULL ? sim_bytes_tell(file->entries, file->size, op)
                                                : memmem(file->entries, file->size, text,
                                                         strlen(text)) != NULL))
                    sim_fail("an erasure is clean, and the file of %s at %s has %s",
                             world.nodes[owner].code, world.nodes[holder].code, text);
            }
}

void sim_held_check_gone(const char *text)
{
    for (int i = 0; i < world.plan.nodes; i++)
        if (is_enrolled(i) && sim_files_have(i, slice_of_text(text)))
            return;
    check_gone(NULL, text);
}

/* After several losses, or with two histories, only the check at the end applies. */
static void check_erasures(int origin)
{
    static struct erase_report report;
    struct node *node = world.nodes[origin].node;

    if (world.now_ms < state.asked_ms[origin] + ASK_MS || world.losses > 1 ||
        world.tainted[origin] || !sim_is_sound(origin) || world.node_count > world.plan.nodes)
        return;
    state.asked_ms[origin] = world.now_ms;
    for (size_t i = 0; i < world.op_count && !sim_failed(); i++) {
        const struct sim_op *op = &world.ops[i];

        if (op->origin != origin || op->erasure != ERASED || state.is_clean[i])
            continue;
        state.is_clean[i] = erase_report(node, op->id, &report) == OK &&
                            erase_waits_for(&report) == NULL && report.shut_out_count == 0;
        store_abort(&node->turn->txn);
        if (state.is_clean[i])
            check_gone(op, "the member");
    }
}

void sim_held_check(int index)
{
    if (world.plan.without_held || index >= world.plan.nodes)
        return;
    const struct node *node = world.nodes[index].node;
    const uint64_t activity = feeds_own_mark(node)->seq +
                              world.nodes[index].seen[0].mark[0].seq +
                              node->compaction->compactions + node->links->count;

    /* A simulated node can notice a change late, because it sleeps until the timer that it had
     * before its last turn. */
    if (activity != state.activity[index] || purge_is_pending(node) ||
        (node->held->stored.waiting_s != 0 && node->held->stored.holders[0].code[0] != '\0'))
        state.active_ms = world.now_ms;
    state.activity[index] = activity;
    sim_held_note_state(index);
    for (int owner = 0; owner < world.plan.nodes && world.losses != 0; owner++)
        if (owner != index && world.restored[owner] && !sim_has_second_daemon(owner))
            check_kept(index, owner);
    check_erasures(index);
}

void sim_held_check_final(void)
{
    for (size_t i = 0; i < world.op_count && !sim_failed(); i++)
        if (world.ops[i].erasure == ERASED && sim_is_sound(world.ops[i].origin))
            check_gone(&world.ops[i], "the member");
}

/* --- operators ---------------------------------------------------------------------------- */

static void ask(int index, const char *command, const char *key, const char *text)
{
    struct sim_request *request = sim_open_request(index);
    struct mp_writer writer;

    if (request == NULL)
        return;
    request->asked = ASKED_OTHER;
    sim_begin_request(&writer, command, 1);
    mp_write_key_text(&writer, key, text);
    sim_deliver_control(index, request->link, mp_writer_bytes(&writer));
    sim_trace("%s at %s", command, world.nodes[index].code);
}

/* An earlier file holds erasures back for 14 days, and may keep a holder from taking more. */
static bool must_drop_earlier(void)
{
    if (!world.healing || world.founded_ms == 0)
        return false;
    if (state.healed_ms == 0)
        state.healed_ms = world.now_ms;
    return world.now_ms >= state.healed_ms + DROP_MS;
}

/* One secretary in eight never confirms that she has her paper. */
void sim_held_help(void)
{
    const bool drops = must_drop_earlier();

    for (int i = 0; i < world.plan.nodes && !world.plan.without_held; i++) {
        const char *paper = world.nodes[i].node != NULL ? sim_held_keep_paper(i) : NULL;

        if (paper != NULL && sim_mix(world.plan.seed, 6200 + (uint64_t)i) % 8 != 0)
            ask(i, "keys.confirm", "secret", paper);
        for (int owner = 0; owner < world.plan.nodes && drops; owner++) {
            const struct shelf *shelf = sim_held_shelf(i, owner);

            if (shelf == NULL || shelf->slots[SHELF_EARLIER] == NULL)
                continue;
            state.has_dropped = true;
            ask(i, "held.drop", "chapter", world.nodes[owner].code);
        }
    }
}

/* --- at rest ------------------------------------------------------------------------------ */

static bool has_file_of(int holder, int owner)
{
    const struct shelf *own = sim_held_shelf(owner, owner);
    const struct shelf *held = sim_held_shelf(holder, owner);

    return own->slots[SHELF_NEWEST] != NULL && held != NULL &&
           held->slots[SHELF_NEWEST] != NULL &&
           memcmp(own->slots[SHELF_NEWEST]->hash, held->slots[SHELF_NEWEST]->hash, HASH_SIZE) ==
               0;
}

static bool is_current(int owner)
{
    const struct held *held = world.nodes[owner].node->held;
    int holders = 0, chapters = 0;

    for (int i = 1; i < world.plan.nodes; i++)
        chapters += is_enrolled(i);
    if (chapters == 0)
        return true;
    for (int i = 0; i < HELD_HOLDERS_MAX; i++)
        if (held->stored.holders[i].refusal != HELD_AT_REST)
            return false;
    /* A node that has used up its credit may wait for an hour. */
    if (held->stored.waiting_s != 0)
        return held->stored.pace.differences.used / 1000 >= CREDIT_BYTES;
    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        const struct held_holder *named = &held->stored.holders[i];
        const int holder = sim_node_of(named->code);

        if (holder < 0)
            continue;
        if (!named->is_current || !has_file_of(holder, owner))
            return false;
        holders++;
    }
    return !held->has_written && holders >= (owner != 0                    ? 1
                                             : chapters < HELD_HOLDERS_MAX ? chapters
                                                                           : HELD_HOLDERS_MAX);
}

/* The file of a chapter on HQ's machine must also reach HQ's holders on other machines. */
static bool is_passed_on(int owner)
{
    const struct held_holder *holders = world.nodes[0].node->held->stored.holders;

    for (int i = 0; i < HELD_HOLDERS_MAX && owner != 0 && sim_is_with_hq(owner); i++) {
        const int holder = sim_node_of(holders[i].code);

        if (holder > 0 && !sim_is_with_hq(holder) && !has_file_of(holder, owner))
            return false;
    }
    return true;
}

const char *sim_held_unsettled(void)
{
    for (int i = 0; i < world.plan.nodes && !world.plan.without_held; i++) {
        if (!is_enrolled(i) || (sim_lies(i) && world.tainted[i]))
            continue;
        if (!is_current(i))
            return i == 0 ? "HQ's held file" : "a chapter's held file";
        if (!is_passed_on(i))
            return "the held file of a chapter on HQ's machine";
    }
    return NULL;
}

void sim_held_begin_rest(void)
{
    state.idle_messages = 0;
}

void sim_held_check_rest(void)
{
    if (state.idle_messages != 0)
        sim_fail("idle nodes have sent %u messages about held files", state.idle_messages);
}
