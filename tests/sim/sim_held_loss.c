/* SPDX-License-Identifier: MPL-2.0 */
/* sim_held_loss.c - Restore a lost disk from a held file, and check the private fields.
 *
 * A *state* is a hash of all private fields of a node.  The restored state must be one that the
 * node has had, and no older than the one that the holder had acknowledged. */
#include <sodium.h>
#include <string.h>
#include <sys/mman.h>

#include "daemon/io/file.h"
#include "daemon/io/store/table.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/self.h"
#include "tests/sim/sim_held.h"
#include "tests/sim/sim_replacements.h"

#define FOLLOWED_MAX 128 /* nodes */
#define STATES_MAX 1024
#define PATIENCE_MS 3000

/* The history of a node that the plan takes a disk from.  A place is an index in `states`. */
static struct history {
    bool is_followed;
    uint64_t commits, serial; /* after its last turn */
    int64_t changed_ms;
    size_t count, begun; /* the place at which the last file was begun */
    uint64_t states[STATES_MAX];
    size_t file_count;
    struct made {
        uint8_t label[HASH_SIZE];
        size_t place;
    } files[STATES_MAX];
    struct made acknowledged[FOLLOWED_MAX]; /* by holder */
} histories[FOLLOWED_MAX];

void sim_held_loss_forget(void)
{
    for (int i = 0; i < world.plan.nodes && i < FOLLOWED_MAX; i++)
        if (histories[i].is_followed)
            memset(&histories[i], 0, sizeof histories[i]);
    for (size_t i = 0; i < world.plan.action_count && world.plan.nodes <= FOLLOWED_MAX; i++)
        if (world.plan.actions[i].kind == ACTION_LOSE)
            histories[world.plan.actions[i].a].is_followed = true;
}

static struct history *history_of(int index)
{
    return index >= 0 && index < world.plan.nodes && index < FOLLOWED_MAX &&
                   histories[index].is_followed
               ? &histories[index]
               : NULL;
}

/* --- states ------------------------------------------------------------------------------- */

static uint64_t state_of(struct store *store)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct slice id, fields;
    uint64_t sum = 0, hash;

    sim_must(store_begin_read(store, &txn), "begin");
    sim_must(table_scan_open(&txn, TABLE_PRIVATE, SLICE_NONE, &scan), "scan");
    while (!sim_failed() && table_scan_next(&scan, &id, &fields) == OK) {
        (void)crypto_shorthash((uint8_t *)&hash, fields.data, fields.size, id.data);
        sum += hash;
    }
    return sum;
}

static const struct made *find_file(const struct history *history, const uint8_t *label)
{
    for (size_t i = 0; i < history->file_count; i++)
        if (memcmp(history->files[i].label, label, HASH_SIZE) == 0)
            return &history->files[i];
    return NULL;
}

/* "current" in the status promises every change, once the node has looked at its last one. */
static void note_current(struct history *history, const struct node *node)
{
    const struct held *held = node->held;

    if (held->stored.waiting_s != 0 || held->has_written ||
        held->looked_ms <= history->changed_ms)
        return;
    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        const int holder = sim_node_of(held->stored.holders[i].code);

        if (holder >= 0 && !world.restored[holder] && held->stored.holders[i].is_current &&
            held_own(node)->routes[i].state == ROUTE_STORED)
            history->acknowledged[holder].place = history->count - 1;
    }
}

void sim_held_note_state(int index)
{
    struct history *history = history_of(index);

    if (history == NULL)
        return;
    const struct node *node = world.nodes[index].node;

    if (history->count == 0 || history->commits != node->turn->counters.turns) {
        const uint64_t state = state_of(node->turn->store);

        if (history->count == 0 || state != history->states[history->count - 1]) {
            ASSERT(history->count < STATES_MAX);
            history->states[history->count++] = state;
            history->changed_ms = world.now_ms;
        }
    }
    history->commits = node->turn->counters.turns;
    const struct shelved *file = held_own(node)->shelf.slots[SHELF_NEWEST];

    if (file != NULL && find_file(history, file->hash) == NULL) {
        ASSERT(history->file_count < STATES_MAX);
        history->files[history->file_count].place = history->begun;
        memcpy(history->files[history->file_count++].label, file->hash, HASH_SIZE);
    }
    if (history->serial != node->held->stored.version.serial)
        history->begun = history->count - 1;
    history->serial = node->held->stored.version.serial;
    note_current(history, node);
}

void sim_held_note_receipt(int holder, struct slice message)
{
    struct held_receipt receipt;
    struct history *history = held_read_receipt(message, &receipt) == OK
                                  ? history_of(sim_node_of(receipt.owner))
                                  : NULL;

    if (history == NULL || holder >= world.plan.nodes ||
        memcmp(history->acknowledged[holder].label, receipt.label, HASH_SIZE) == 0)
        return;
    const struct made *file = find_file(history, receipt.label);

    history->acknowledged[holder] = file != NULL ? *file : (struct made){};
}

void sim_held_forget_node(int index)
{
    for (int owner = 0; owner < world.plan.nodes; owner++)
        for (int holder = 0; history_of(owner) != NULL && holder < world.plan.nodes; holder++)
            if (owner == index || holder == index)
                histories[owner].acknowledged[holder] = (struct made){};
}

static void check_state(int index, int holder, size_t acknowledged, uint64_t state)
{
    const struct history *history = history_of(index);
    size_t place = history->count;

    while (place > 0 && history->states[place - 1] != state)
        place--;
    if (place == 0)
        sim_fail("%s is restored with private fields that it never had",
                 world.nodes[index].code);
    else if (place - 1 < acknowledged)
        sim_fail("%s is restored with older private fields than %s had acknowledged",
                 world.nodes[index].code, world.nodes[holder].code);
}

/* --- fetching ----------------------------------------------------------------------------- */

/* The result lasts until the next request. */
static bool call(int holder, const struct mp_writer *writer, struct slice *out_result)
{
    struct sim_request *request =
        world.nodes[holder].node != NULL ? sim_open_request(holder) : NULL;

    if (request == NULL)
        return false;
    const transport_link link = request->link;

    sim_deliver_control(holder, link, mp_writer_bytes(writer));
    const bool is_answered = sim_answered(request, PATIENCE_MS);

    if (request->link != link) /* the holder has crashed, and another client has the slot */
        return false;
    request->open = false;
    return is_answered && sim_read_reply(request, out_result);
}

static bool fetch(int holder, const char *code, int fd)
{
    char version[2 * HASH_SIZE + 1];
    struct mp_writer writer;
    struct mp_reader reader;
    struct slice result, found;
    uint64_t size = 0;

    sim_begin_request(&writer, "held.get", 1);
    mp_write_key_text(&writer, "chapter", code);
    if (!call(holder, &writer, &result) || !mp_map_get_uint(result, "bytes", &size) ||
        !mp_map_get_text(result, "version", &found) ||
        !slice_copy_text(found, version, sizeof version))
        return false;
    for (uint64_t at = 0; at < size; at += found.size) {
        sim_begin_request(&writer, "held.read", 4);
        mp_write_key_text(&writer, "chapter", code);
        mp_write_key_uint(&writer, "limit", 7000);
        mp_write_key_uint(&writer, "offset", at);
        mp_write_key_text(&writer, "version", version);
        if (!call(holder, &writer, &result))
            return false;
        mp_reader_init(&reader, mp_map_get(result, "data"));
        found = mp_read_bin(&reader, size);
        sim_must(found.size != 0 ? file_write_all(fd, found) : INVALID, "held.read");
        if (sim_failed())
            return false;
    }
    return true;
}

/* Return a running node that has the owner's file, or -1. */
static int choose_holder(int owner, uint32_t draw)
{
    for (int i = 0; i < world.plan.nodes; i++) {
        const int holder = (int)((draw + (uint32_t)i) % (uint32_t)world.plan.nodes);
        const struct shelf *shelf = sim_held_shelf(holder, owner);

        if (holder != owner && shelf != NULL && shelf->slots[SHELF_NEWEST] != NULL)
            return holder;
    }
    return -1;
}

/* --- the loss ----------------------------------------------------------------------------- */

/* The simulated operators cannot replace a signing key that HQ has lost. */
static bool has_keys_of_hq(const struct backup *backup)
{
    struct identity identity;
    struct sign_key next;

    return identity_load(world.nodes[0].dir, &identity) == OK &&
           identity_load_next(world.nodes[0].dir, &next) == NOT_FOUND &&
           memcmp(identity.sign.public_key, backup->identity.sign.public_key, KEY_SIZE) == 0;
}

/* Check the restored directory, and return the position of its own feed. */
static uint64_t examine(int index, int holder, size_t acknowledged, const char *dir)
{
    CLEANUP(store_close) struct store *store = NULL;
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct head head = {};
    struct store_feed feed;

    sim_must(store_open(dir, SIM_STORE_SIZE, &store), "store_open");
    if (store == NULL)
        return 0;
    if (!sim_has_second_daemon(index))
        check_state(index, holder, acknowledged, state_of(store));
    if (store_begin_read(store, &txn) != OK ||
        store_get_feed(&txn, world.nodes[index].code, &feed) != OK ||
        head_read(signed_head_bytes(&feed.tier[0].head), &head) != OK)
        sim_fail("the held file of %s lacks its feed", world.nodes[index].code);
    return head.seq;
}

/* Return false if the disk is still there. */
static bool restore(int index, int holder, uint32_t pause_ms)
{
    CLEANUP(file_close) const int fd = memfd_create("fetched", 0);
    CLEANUP(backup_close) struct backup backup = { .fd = -1 };
    const struct made before = history_of(index)->acknowledged[holder];
    const struct made *after = &history_of(index)->acknowledged[holder];
    char dir[300];

    if (!fetch(holder, world.nodes[index].code, fd) || !sim_held_open(index, fd, &backup) ||
        (index == 0 && !has_keys_of_hq(&backup)))
        return false;
    (void)snprintf(dir, sizeof dir, "%s/restored", world.root);
    world.active = SIM_NODES_MAX;
    sim_must(backup_restore(&backup, dir), "restore of a held file");
    /* Another file may have arrived while this one was fetched. */
    const uint64_t seq =
        examine(index, holder, before.place < after->place ? before.place : after->place, dir);

    /* Some models rely on what the node had when the plan made its backup. */
    if (sim_failed() || (world.has_backup[index] && seq < world.backup_seq[index])) {
        sim_remove_tree(dir);
        return false;
    }
    sim_trace("%s is restored at %llu from the file at %s", world.nodes[index].code,
              (unsigned long long)seq, world.nodes[holder].code);
    sim_replace_directory(index, dir, seq, pause_ms);
    return true;
}

void sim_held_lose(const struct sim_action *action)
{
    const int index = action->a;
    struct sim_node *sim = &world.nodes[index];
    const int holder = choose_holder(index, action->value);

    if (world.disk_is_gone[index] || (index == 0 && sim_backup_is_outdated()))
        return;
    if (holder >= 0 && history_of(index) != NULL) {
        sim_stop(index);
        sim->restart_at_ms = 0;
        if (restore(index, holder, action->value))
            return;
        sim->restart_at_ms = world.now_ms + action->value;
    }
    if (action->b == 1)
        sim_restore(index, false, action->value);
}
