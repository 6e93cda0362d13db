/* SPDX-License-Identifier: MPL-2.0 */
/* sim_nodes.c - nodes start, die at a commit, and have their directories copied, put back and
 * damaged. */
#define _XOPEN_SOURCE 700
#include <dirent.h>
#include <errno.h>
#include <ftw.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/io/fault.h"
#include "daemon/node.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_dissolutions.h"
#include "tests/sim/sim_held.h"
#include "tests/sim/sim_wrap.h"

/* --- crash points ------------------------------------------------------------------------- */

static bool dies(struct sim_node *sim, enum sim_fault fault)
{
    world.hits[fault]++;
    sim->crash_in = 0;
    sim->crashed = true;
    return true;
}

bool fault_at(const char *point)
{
    struct sim_node *sim = &world.nodes[world.active];

    if (world.healing)
        return false;
    if (strcmp(point, "store.commit.full") == 0) {
        if (world.now_ms >= sim->full_until_ms)
            return false;
        world.hits[FAULT_DISK_FULL]++;
        return true;
    }
    if (strcmp(point, "store.commit.before") == 0) {
        if (sim->crash_in <= 0 || --sim->crash_in > 0)
            return false;
        if (!sim->crash_after)
            return dies(sim, FAULT_CRASH_BEFORE);
        sim->crash_in = -1;
        return false;
    }
    return sim->crash_in == -1 && dies(sim, FAULT_CRASH_AFTER);
}

/* --- memory ------------------------------------------------------------------------------- */

/* An allocation of the node's own code (LMDB's and libsodium's are not wrapped). */
static bool starves(void)
{
    struct sim_node *sim = &world.nodes[world.active];

    if (!world.inside_node || sim->starve_in == 0 || --sim->starve_in > 0)
        return false;
    world.hits[FAULT_NO_MEMORY]++;
    sim->crashed = true;
    return true;
}

void *__wrap_malloc(size_t size)
{
    return starves() ? NULL : __real_malloc(size);
}

void *__wrap_calloc(size_t count, size_t size)
{
    return starves() ? NULL : __real_calloc(count, size);
}

void *__wrap_realloc(void *memory, size_t size)
{
    return starves() ? NULL : __real_realloc(memory, size);
}

/* --- nodes -------------------------------------------------------------------------------- */

/* A disk that is full, or a death in the very start, is no failure of the node. */
static void start_failed(struct sim_node *sim, enum status status)
{
    const bool full = status == NO_SPACE &&
                      (world.now_ms < sim->full_until_ms || sim->store_size < SIM_STORE_SIZE);

    sim->node = NULL;
    sim->transport = NULL;
    if (!full && !sim->crashed) {
        sim_fail("%s does not start: %s", sim->code, status_name(status));
        return;
    }
    sim_trace("%s does not start yet: %s", sim->code, status_name(status));
    sim->restart_at_ms = world.now_ms + 1000;
}

void sim_start(int index)
{
    struct sim_node *sim = &world.nodes[index];
    struct node_config config = {
        .dir = sim->dir,
        .listen = sim->address,
        .advertise = sim->moves != 0 ? sim->address : NULL,
        .control_path = "",
        .machine = sim_is_with_hq(index) ? "hq"
                   : sim->clone          ? "clone"
                                         : sim->code,
        .held_quiet_s = world.plan.held_quiet_s,
        .held_inline = true,
        .store_size = sim->store_size,
        .log_size = sim_log_size(index),
        .chunk_changes_max = world.plan.chunk_changes,
        .delta_one_turn_max = world.plan.one_turn,
        .packs = world.plan.compress != 0,
        .rows_per_slice = world.plan.slice_rows,
        .rows_per_copy = world.plan.slice_rows,
        .compact_slice_bytes = (size_t)world.plan.slice_rows * 1024,
        .compact_pause_ms = world.plan.slice_rows != 0 ? 100 : 0,
    };
    enum status status;

    world.active = index;
    sim->crashed = false;
    sim->restart_at_ms = 0;
    if (sim_is_gone(index))
        return;
    world.inside_node = true;
    status = node_open(&config, &sim->node);
    world.inside_node = false;
    (void)sim_held_keep_paper(index);
    if (status != OK) {
        start_failed(sim, status);
        return;
    }
    sim->node->self->owner = -1; /* as which the simulated requests come */
    sim->wake_at_ms = world.now_ms;
    sim->compactions = 0;
    sim->starts++;
    sim_trace("start %s", sim->code);
    sim_check_start(index);
    sim_check_log_missed(sim);
    /* Somebody has waited for it, and writes before it has heard of anybody. */
    if (sim_has(FAULT_EAGER) && world.founded_ms != 0 && index < world.plan.nodes) {
        world.hits[FAULT_EAGER]++;
        sim_write(index, 77777u * (uint32_t)(index + 1) + (uint32_t)sim->starts);
    }
}

/* A turn whose memory ran out, and that goes on, dropped it. */
enum status sim_turn(struct sim_node *sim)
{
    const bool crashed = sim->crashed;
    const bool received = sim->inbox != NULL;
    const uint64_t seqs = sim_seqs_to_flush(sim->node);
    enum status status;

    world.inside_node = true;
    status = node_turn(sim->node, -1);
    world.inside_node = false;
    if (status == OK) {
        sim->crashed = crashed;
        sim_check_logged(sim, seqs);
        /* The time to wake was set before the messages were handled.  The daemon does not sleep
         * on work that they left unfinished. */
        if (received && sim->node->turn->more)
            sim->wake_at_ms = world.now_ms;
    }
    return status;
}

#define ADD_COUNTER(name, text) sim_counters.name += counters->name;
static void add_counters(const struct counters *counters)
{
    COUNTER_TABLE(ADD_COUNTER)
}
#undef ADD_COUNTER

void sim_stop(int index)
{
    struct sim_node *sim = &world.nodes[index];

    if (sim->node == NULL)
        return;
    sim_trace("down %s", sim->code);
    sim->crash_in = 0;
    world.active = index;
    add_counters(&sim->node->turn->counters);
    sim_check_log_whole(sim);
    node_close(&sim->node);
    sim_network_node_down(index);
    for (size_t i = 0; i < SIM_REQUESTS_MAX; i++)
        if (world.requests[i].open && world.requests[i].node == index)
            world.requests[i].open = false; /* unanswered: its value stays a candidate */
}

/* --- directories -------------------------------------------------------------------------- */

static int remove_one(const char *path, const struct stat *found, int type, struct FTW *place)
{
    (void)found;
    (void)type;
    (void)place;
    return remove(path);
}

void sim_remove_tree(const char *dir)
{
    if (nftw(dir, remove_one, 8, FTW_DEPTH | FTW_PHYS) != 0)
        sim_fail("cannot remove %s", dir);
}

static void copy_file(const char *from, const char *to)
{
    static uint8_t bytes[65536];
    FILE *in = fopen(from, "rb");
    FILE *out = fopen(to, "wb");
    size_t size;

    while (in != NULL && out != NULL && (size = fread(bytes, 1, sizeof bytes, in)) > 0)
        if (fwrite(bytes, 1, size, out) != size)
            break;
    if (in == NULL || out == NULL || ferror(in) || ferror(out))
        sim_fail("cannot copy %s", from);
    if (in != NULL)
        fclose(in);
    if (out != NULL && fclose(out) != 0)
        sim_fail("cannot write %s", to);
}

/* Replace `name` in one directory with a copy of that in another, which may have none. */
static void copy_tree(const char *from, const char *to, const char *name)
{
    char source[512];
    char target[512];
    const struct dirent *entry;

    (void)snprintf(source, sizeof source, "%s/%s", from, name);
    (void)snprintf(target, sizeof target, "%s/%s", to, name);
    if (access(target, F_OK) == 0)
        sim_remove_tree(target);
    DIR *directory = opendir(source);

    if (directory == NULL) {
        if (errno == ENOTDIR)
            copy_file(source, target);
        return;
    }
    (void)mkdir(target, 0700);
    while ((entry = readdir(directory)) != NULL)
        if (entry->d_name[0] != '.')
            copy_tree(source, target, entry->d_name);
    (void)closedir(directory);
}

/* Between two turns the files of the store are whole: nothing is only in LMDB's memory. */
void sim_copy_directory(const char *from, const char *to)
{
    static const char *const files[] = { "keys/sign", "keys/curve", "db/data.mdb" };
    static const char *const perhaps[] = { "keys/sign.next", "keys/curve.next",
                                           "keys/curve.former", IDENTITY_BACKUP_KEY_FILE,
                                           ("db/" STORE_REDO_NAME) };
    char source[512];
    char target[512];

    (void)mkdir(to, 0700);
    for (size_t i = 0; i < 2; i++) {
        (void)snprintf(target, sizeof target, "%s/%s", to, i == 0 ? "keys" : "db");
        (void)mkdir(target, 0700);
    }
    for (size_t i = 0; i < sizeof files / sizeof files[0]; i++) {
        (void)snprintf(source, sizeof source, "%s/%s", from, files[i]);
        (void)snprintf(target, sizeof target, "%s/%s", to, files[i]);
        copy_file(source, target);
        (void)chmod(target, 0600);
    }
    for (size_t i = 0; i < sizeof perhaps / sizeof perhaps[0]; i++) {
        (void)snprintf(source, sizeof source, "%s/%s", from, perhaps[i]);
        (void)snprintf(target, sizeof target, "%s/%s", to, perhaps[i]);
        (void)remove(target);
        if (access(source, F_OK) == 0) {
            copy_file(source, target);
            (void)chmod(target, 0600);
        }
    }
    copy_tree(from, to, "held");
}

/* The file that tells a copy: it comes along only where a whole machine is put back. */
static void copy_marker(const char *from, const char *to)
{
    char source[512];
    char target[512];

    (void)snprintf(source, sizeof source, "%s/" STORE_MARKER_NAME, from);
    (void)snprintf(target, sizeof target, "%s/" STORE_MARKER_NAME, to);
    copy_file(source, target);
}

/* HQ's next key is not in force yet: a copy without it would be worth nothing. */
static bool has_former_key(const struct sim_node *hq)
{
    return world.has_former_key[0] &&
           (hq->node == NULL || memcmp(hq->node->self->identity.sign.public_key,
                                       world.former_key[0].public_key, KEY_SIZE) == 0);
}

void sim_back_up(int index)
{
    char to[300];

    char marker[300];

    (void)snprintf(marker, sizeof marker, "%s/" STORE_MARKER_NAME, world.nodes[index].dir);
    if (access(marker, F_OK) != 0 || world.disk_is_gone[index] ||
        (index == 0 && has_former_key(&world.nodes[0])))
        return; /* a directory that never ran is like the first one */
    (void)snprintf(to, sizeof to, "%s.copy", world.nodes[index].dir);
    sim_copy_directory(world.nodes[index].dir, to);
    copy_marker(world.nodes[index].dir, to);
    world.has_backup[index] = true;
    world.backup_seq[index] = world.nodes[index].seen[index].mark[0].seq;
    world.tainted[index] |= world.nodes[index].seen[index].mark[0].seq == 0;
}

bool sim_has_second_daemon(int index)
{
    const struct sim_node *second = &world.nodes[world.plan.nodes];

    return !second->impostor && strcmp(second->code, world.nodes[index].code) == 0;
}

uint64_t sim_held_by_others(int index)
{
    const struct sim_seen *seen = &world.nodes[0].seen[index];

    /* Of HQ's own tier hq nobody else holds anything: the copy has what it has. */
    if (index == 0)
        return world.backup_seq[0];
    return seen->mark[0].seq < seen->mark[1].seq ? seen->mark[0].seq : seen->mark[1].seq;
}

/* What HQ alone had of chapters that lost theirs may go with its own. */
static void doubt_all_restored(void)
{
    for (size_t i = 0; i < world.op_count; i++)
        if (world.restored[world.ops[i].origin])
            world.ops[i].unsure = world.ops[i].erasure_lost = true;
}

static void note_who_holds(int index)
{
    if (index == 0)
        doubt_all_restored();
    for (int i = 0; i < world.plan.nodes; i++) {
        const bool is_met = i != 0 || !world.hq_moved; /* otherwise a copy of HQ answers */

        world.nodes[index].held_of_me[i] = world.nodes[i].node != NULL && i != index && is_met
                                               ? world.nodes[i].seen[index].mark[0]
                                               : (struct feed_mark){ 0 };
        world.nodes[i].held_of_me[index] =
            (struct feed_mark){ 0 }; /* the copy may not have it */
    }
}

void sim_restore(int index, bool first, uint32_t pause_ms)
{
    struct sim_node *sim = &world.nodes[index];
    bool renewed = false; /* the marker, which a full store does not allow */
    char data[300];
    char former[300];
    char from[300];

    if ((!first && !world.has_backup[index]) || world.disk_is_gone[index])
        return;
    (void)snprintf(from, sizeof from, "%s.%s", sim->dir, first ? "first" : "copy");
    sim_forget_seen(index);
    /* The daemon is stopped in order, or its file goes before the older one comes: what a kill
     * and a copy into the very same file leave, only peers can tell. */
    if (sim->node != NULL) {
        world.active = SIM_NODES_MAX;
        const enum status status = store_marker_renew(sim->node->turn->store, sim->dir);

        renewed = status == OK;
        if (status != NO_SPACE)
            sim_must(status, "marker");
        sim_stop(index);
    }
    sim_doubt_promises(index, sim_held_by_others(index));
    (void)snprintf(data, sizeof data, "%s/db/data.mdb", sim->dir);
    (void)snprintf(former, sizeof former, "%s/db/former", sim->dir);
    if (!renewed && rename(data, former) != 0)
        sim_fail("cannot rename %s", data);
    note_who_holds(index);
    sim_copy_directory(from, sim->dir);
    sim_note_loss(index);
    /* A directory that never ran cannot know that another did. */
    world.tainted[index] |= first;
    world.restored[index] = true;
    world.hits[first ? FAULT_LOST_DISK : index == 0 ? FAULT_HQ_COPY : FAULT_OLD_COPY]++;
    sim->restart_at_ms = world.now_ms + pause_ms;
}

void sim_replace_directory(int index, const char *from, uint64_t seq, uint32_t pause_ms)
{
    struct sim_node *sim = &world.nodes[index];

    sim_forget_seen(index);
    sim_doubt_promises(index, index == 0 ? seq : sim_held_by_others(index));
    note_who_holds(index);
    sim_remove_tree(sim->dir);
    if (rename(from, sim->dir) != 0)
        sim_fail("cannot rename %s", from);
    sim_note_loss(index);
    world.restored[index] = true;
    world.hits[index == 0 ? FAULT_HQ_COPY : FAULT_OLD_COPY]++;
    world.hits[FAULT_HELD_FILE]++;
    sim->restart_at_ms = world.now_ms + pause_ms;
}

/* One in three logs is lost, and another is HQ's. */
static bool spoil_log(int index)
{
    const uint64_t drawn = sim_mix(world.plan.seed, 997) % 3;
    char own[300];
    char other[300];

    (void)snprintf(own, sizeof own, "%s/db/" STORE_REDO_NAME, world.nodes[index].dir);
    (void)snprintf(other, sizeof other, "%s/db/" STORE_REDO_NAME, world.nodes[0].dir);
    if (index == 0 || drawn == 0 || remove(own) != 0)
        return false;
    if (drawn == 1 && access(other, F_OK) == 0)
        copy_file(other, own);
    sim_trace("%s loses its log", world.nodes[index].code);
    return true;
}

/* Disk and all: unless its log is spoiled, only peers can tell it. */
void sim_roll_back(int index, uint32_t pause_ms)
{
    struct sim_node *sim = &world.nodes[index];
    char from[300];

    if (!world.has_backup[index] || world.disk_is_gone[index])
        return;
    (void)snprintf(from, sizeof from, "%s.copy", sim->dir);
    sim_forget_seen(index);
    sim_stop(index);
    sim_doubt_promises(index, sim_held_by_others(index));
    note_who_holds(index);
    sim_copy_directory(from, sim->dir);
    copy_marker(from, sim->dir);
    sim->log_spoiled = spoil_log(index);
    sim_note_loss(index);
    world.tainted[index] = true; /* where it meets nobody who holds more, it signs again */
    world.restored[index] = true;
    world.hits[FAULT_ROLLBACK]++;
    sim->restart_at_ms = world.now_ms + pause_ms;
}

/* Prepare a second daemon of a node, with its directory or with its backup (".copy"). */
static struct sim_node *make_clone(int index, const char *suffix, uint64_t salt)
{
    struct sim_node *clone = &world.nodes[world.plan.nodes];
    char from[300];

    clone->clone = true;
    memcpy(clone->code, world.nodes[index].code, CODE_SIZE);
    (void)snprintf(clone->dir, sizeof clone->dir, "%s/clone", world.root);
    (void)snprintf(from, sizeof from, "%s%s", world.nodes[index].dir, suffix);
    sim_copy_directory(from, clone->dir);
    clone->store_size = SIM_STORE_SIZE;
    clone->entropy = sim_mix(world.plan.seed, salt);
    clone->inbox_end = &clone->inbox;
    world.node_count = world.plan.nodes + 1;
    return clone;
}

void sim_start_clone(int index)
{
    if (world.nodes[world.plan.nodes].clone || !world.has_backup[index] || world.rekeyed[index])
        return;
    (void)make_clone(index, ".copy", 999);
    world.restored[index] = true;
    world.losses++;
    world.hits[FAULT_CLONE]++;
    sim_start(world.plan.nodes);
}

void sim_move(int index, int64_t former_ms)
{
    struct sim_node *sim = &world.nodes[index];

    if (sim->address[0] == '\0' || sim->node == NULL || (index == 0 && sim->moves != 0))
        return;
    memcpy(sim->former, sim->address, sizeof sim->former);
    sim->former_until_ms = index == 0 ? INT64_MAX : world.now_ms + former_ms;
    (void)snprintf(sim->address, sizeof sim->address, "10.0.%d.%d:7440", ++sim->moves,
                   index + 1);
    world.hits[FAULT_ADDRESS]++;
    sim_trace("%s moves to %s", sim->code, sim->address);
    sim_stop(index);
    sim->restart_at_ms = world.now_ms + 1;
}

bool sim_start_impostor(void)
{
    struct sim_node *copy;

    if (world.nodes[world.plan.nodes].clone)
        return false;
    copy = make_clone(0, "", 996);
    copy->impostor = true;
    memcpy(copy->address, world.nodes[0].address, ADDRESS_SIZE);
    sim_start(world.plan.nodes);
    return copy->node != NULL;
}

/* HQ's address leads to a copy of it from now on, until the faults are over. */
void sim_move_hq(void)
{
    if (world.nodes[world.plan.nodes].clone || !world.has_backup[0])
        return;
    memcpy(make_clone(0, ".copy", 998)->address, world.nodes[0].address, ADDRESS_SIZE);
    doubt_all_restored();
    world.restored[0] = true;
    world.losses += 2; /* each of the two lacks what the other signs */
    world.hq_moved = world.hq_behind = true;
    for (int i = 0; i < world.plan.nodes; i++)
        world.nodes[i].held_of_me[0] = (struct feed_mark){ 0 }; /* the copy may not have it */
    world.hits[FAULT_HQ_TWICE]++;
    sim_network_lose_listener(0);
    sim_start(world.plan.nodes);
}

void sim_move_back(void)
{
    world.hq_moved = false;
    if (world.node_count == world.plan.nodes)
        return;
    sim_stop(world.plan.nodes);
    world.nodes[world.plan.nodes].restart_at_ms = 0;
}

static bool is_copied(int index)
{
    for (size_t i = 0; i < world.plan.action_count; i++)
        if (world.plan.actions[i].a == index &&
            (world.plan.actions[i].kind == ACTION_BACKUP ||
             world.plan.actions[i].kind == ACTION_RESTORE ||
             world.plan.actions[i].kind == ACTION_LOSE ||
             world.plan.actions[i].kind == ACTION_ROLLBACK ||
             world.plan.actions[i].kind == ACTION_REKEY))
            return true;
    return false;
}

static bool loses_all(int index)
{
    for (size_t i = 0; i < world.plan.action_count; i++)
        if (world.plan.actions[i].a == index &&
            (world.plan.actions[i].kind == ACTION_ROLLBACK ||
             world.plan.actions[i].kind == ACTION_REKEY ||
             world.plan.actions[i].kind == ACTION_CLONE ||
             (world.plan.actions[i].kind == ACTION_RESTORE && world.plan.actions[i].b == 1)))
            return true;
    return false;
}

/* Check whether HQ revokes the origin at a head that only this holder may have. */
static bool may_hold_its_end(int holder, int origin)
{
    for (size_t i = 0; i < world.plan.action_count; i++)
        if (world.plan.actions[i].a == origin && world.plan.actions[i].kind == ACTION_REVOKE)
            return holder == 0 || is_copied(0);
    return false;
}

/* A bit of a stored sum turns over while nobody looks. */
void sim_damage(int index, int origin)
{
    struct sim_node *sim = &world.nodes[index];
    struct store_txn txn = { 0 };
    struct digest_sum sum;
    uint32_t feed;
    uint32_t generation;
    enum status status;

    /* Nor the one copy that is left of what its origin loses. */
    if (sim->node == NULL || index == origin || sim_lies(index) || is_copied(index) ||
        loses_all(origin) || may_hold_its_end(index, origin) ||
        (feed = feeds_find(sim->node, world.nodes[origin].code)) == NO_PEER ||
        (generation = sim->node->feeds->list[feed]->stored.tier[0].generation) == 0 ||
        sim->node->feeds->list[feed]->building)
        return;
    sim_must(store_begin_write(sim->node->turn->store, &txn), "begin");
    sim_must(store_get_sum(&txn, generation, TIER_FEDERATION, &sum), "sum");
    sum.lanes[7] ^= 1;
    if (store_put_sum(&txn, generation, TIER_FEDERATION, &sum) != OK) {
        store_abort(&txn); /* no room for it */
        return;
    }
    world.active = SIM_NODES_MAX; /* nobody: this commit is not the node's */
    if ((status = store_commit_turn(&txn)) == NO_SPACE)
        return;
    sim_must(status, "commit");
    sim->seen[origin].damaged = generation;
    world.hits[FAULT_ROT]++;
}
