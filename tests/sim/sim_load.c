/* SPDX-License-Identifier: MPL-2.0 */
/* sim_load.c - the writers: what they ask for, what they were promised, and whether it is kept.
 */
#include <stdlib.h>
#include <string.h>

#include "daemon/records/restored.h"
#include "daemon/turn/self.h"
#include "tests/sim/sim.h"
#include "tests/sim/sim_clocks.h"
#include "tests/sim/sim_days.h"
#include "tests/sim/sim_held.h"

#define CLIENT_LINK (1ull << 60)
#define IMPORT_BATCH 1000
#define PATIENCE_MS 30000 /* of a client for an answer */

/* --- requests ----------------------------------------------------------------------------- */

struct sim_request *sim_open_request(int node)
{
    for (size_t i = 0; i < SIM_REQUESTS_MAX; i++)
        if (!world.requests[i].open) {
            memset(&world.requests[i], 0, sizeof world.requests[i]);
            world.requests[i].open = true;
            world.requests[i].node = node;
            world.requests[i].at_ms = world.now_ms;
            world.requests[i].link = CLIENT_LINK + ++world.next_link;
            return &world.requests[i];
        }
    return NULL;
}

bool sim_answered(struct sim_request *request, int64_t within_ms)
{
    const int64_t until = world.now_ms + within_ms;

    while (!request->answered && !sim_failed() && world.now_ms < until)
        if (!sim_step(until))
            break;
    return request->answered;
}

/* --- writing ------------------------------------------------------------------------------ */

/* Two requests under way have no order: one at a time for each member. */
bool sim_is_busy(size_t op)
{
    for (size_t i = 0; i < SIM_REQUESTS_MAX; i++)
        if (world.requests[i].open && world.requests[i].op == op &&
            (world.requests[i].asked == ASKED_WRITE || world.requests[i].asked == ASKED_ERASE))
            return true;
    return false;
}

void sim_draw_id(uint64_t *dice, uint8_t out_id[ID_SIZE])
{
    for (size_t i = 0; i < ID_SIZE; i++)
        out_id[i] = (uint8_t)sim_dice(dice);
    out_id[6] = (uint8_t)(0x40 | (out_id[6] & 0x0f));
    out_id[8] = (uint8_t)(0x80 | (out_id[8] & 0x3f));
}

static struct sim_op *op_of(int origin, uint64_t *dice)
{
    struct sim_op *op;
    const size_t start = world.op_count == 0 ? 0 : sim_dice(dice) % world.op_count;

    if (world.op_count > 0 && sim_dice(dice) % 100 < 60)
        for (size_t i = 0; i < world.op_count; i++) {
            op = &world.ops[(start + i) % world.op_count];
            if (op->origin == origin && op->value_count < SIM_VALUES_MAX - 1 &&
                op->erasure != ERASURE_ASKED && !sim_is_busy((size_t)(op - world.ops)))
                return op;
        }
    if (world.op_count == SIM_OPS_MAX)
        return NULL;
    op = &world.ops[world.op_count++];
    memset(op, 0, sizeof *op);
    op->origin = origin;
    sim_draw_id(dice, op->id);
    op->values[0] = 0;
    op->value_count = 1;
    return op;
}

bool sim_written_lapsed(uint32_t value)
{
    return value % 7 == 0;
}

static void write_fields(struct mp_writer *writer, uint32_t value)
{
    static const char *const countries[] = { "FR", "LU", "CA", "SN", "JP" };
    static const char *const kinds[] = { "individual", "individual", "individual",
                                         "organization", "affiliate" };
    static const char *const months[] = { "2019-03-01", "2024-02-29", "2026-01-31" };
    const char *expires =
        sim_days_expires(value) != NULL ? sim_days_expires(value) : sim_clocks_expires(value);
    char text[64];

    mp_write_map(writer, 7u + (expires != NULL));
    mp_write_key_text(writer, "country", countries[value % 5]);
    (void)snprintf(text, sizeof text, "P%u@example.org", value % SIM_EMAILS);
    mp_write_key_text(writer, "email", text);
    if (expires != NULL)
        mp_write_key_text(writer, "expires", expires);
    mp_write_key_text(writer, "joined", months[value % 3]);
    mp_write_key_text(writer, "kind", kinds[value % 11 % 5]);
    (void)snprintf(text, sizeof text, "name %u", value);
    mp_write_key_text(writer, "name", text);
    (void)snprintf(text, sizeof text, "note %u", value);
    mp_write_key_text(writer, "notes", text);
    mp_write_key_text(writer, "status", sim_written_lapsed(value) ? "lapsed" : "active");
}

void sim_write(int index, uint32_t draw)
{
    static uint8_t bytes[8192];
    uint64_t dice = sim_mix(world.plan.seed, draw);
    struct sim_op *op;
    struct sim_request *request;
    struct mp_writer writer;
    char id[UUID_TEXT_SIZE];
    bool remove;

    if (world.nodes[index].node == NULL ||
        (op = op_of(sim_node_of(world.nodes[index].code), &dice)) == NULL ||
        (request = sim_open_request(index)) == NULL)
        return;
    remove = op->values[op->value_count - 1] != 0 && sim_dice(&dice) % 100 < 20;
    op->unsure |= world.nodes[index].clone;
    request->asked = ASKED_WRITE;
    request->op = (size_t)(op - world.ops);
    request->value = remove ? 0 : ++world.value_count;
    op->values[op->value_count++] = request->value; /* a candidate from now on */
    if (op->told_count < sizeof op->told / sizeof op->told[0])
        op->told[op->told_count++] = request->value;
    uuid_format(op->id, id);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 4);
    mp_write_uint(&writer, CONTROL_VERSION);
    mp_write_uint(&writer, 7);
    mp_write_text(&writer, "members.apply");
    mp_write_map(&writer, 2);
    mp_write_key_bool(&writer, "confirm", true); /* removals, however many */
    mp_write_text(&writer, "ops");
    mp_write_array(&writer, 1);
    mp_write_map(&writer, remove ? 2 : 3);
    if (!remove) {
        mp_write_text(&writer, "fields");
        write_fields(&writer, request->value);
    }
    mp_write_key_text(&writer, "id", id);
    mp_write_key_text(&writer, "op", remove ? "remove" : "put");
    sim_trace("write %s %s %u", world.nodes[index].code, id, request->value);
    sim_deliver_control(index, request->link, mp_writer_bytes(&writer));
}

/* Add affiliates with random ids and names, which compress badly.  They are not among the ops:
 * the digests show whether they have arrived. */
static void write_import(struct mp_writer *writer, uint32_t members, uint64_t *dice)
{
    mp_write_array(writer, 4);
    mp_write_uint(writer, CONTROL_VERSION);
    mp_write_uint(writer, 7);
    mp_write_text(writer, "members.apply");
    mp_write_map(writer, 1);
    mp_write_text(writer, "ops");
    mp_write_array(writer, members);
    for (uint32_t i = 0; i < members; i++) {
        uint8_t id[ID_SIZE];
        char text[UUID_TEXT_SIZE];

        mp_write_map(writer, 3);
        mp_write_text(writer, "fields");
        mp_write_map(writer, 2);
        mp_write_key_text(writer, "kind", "affiliate");
        (void)snprintf(text, sizeof text, "x%llx", (unsigned long long)sim_dice(dice));
        mp_write_key_text(writer, "name", text);
        sim_draw_id(dice, id);
        uuid_format(id, text);
        mp_write_key_text(writer, "id", text);
        mp_write_key_text(writer, "op", "put");
    }
}

void sim_import(int index, uint32_t members)
{
    static uint8_t bytes[IMPORT_BATCH * 128];
    uint64_t dice = sim_mix(world.plan.seed, world.next_link);

    while (members > 0 && world.nodes[index].node != NULL) {
        const uint32_t count = members < IMPORT_BATCH ? members : IMPORT_BATCH;
        struct sim_request *request = sim_open_request(index);
        struct mp_writer writer;

        if (request == NULL)
            return;
        request->asked = ASKED_OTHER;
        mp_writer_init(&writer, bytes, sizeof bytes);
        write_import(&writer, count, &dice);
        sim_deliver_control(index, request->link, mp_writer_bytes(&writer));
        members -= count;
    }
}

/* --- replies ------------------------------------------------------------------------------ */

static bool reply_good(struct slice reply)
{
    struct mp_reader reader;
    struct slice result;
    struct slice ok;

    mp_reader_init(&reader, reply);
    mp_read_array_exact(&reader, 4);
    mp_read_uint(&reader, UINT64_MAX);
    mp_read_uint(&reader, UINT64_MAX);
    if (mp_read_uint(&reader, UINT64_MAX) != 0)
        return false;
    result = mp_map_get(mp_read_raw(&reader, 8192), "results");
    mp_reader_init(&reader, result);
    if (mp_read_array(&reader, 1) != 1)
        return false;
    ok = mp_map_get(mp_read_raw(&reader, 8192), "ok");
    return ok.size == 1 && ok.data[0] == 0xc3;
}

size_t sim_place_of(const struct sim_op *op, uint32_t value)
{
    size_t at = 0;

    if (value == 0) { /* removals look alike: the last one */
        for (at = op->value_count - 1; at > 0 && op->values[at] != 0; at--)
            ;
        return op->values[at] == 0 ? at : op->value_count;
    }
    while (at < op->value_count && op->values[at] != value)
        at++;
    return at;
}

/* An acknowledged value replaces what stood before it; a refused one never happened. */
static void take_reply(struct sim_request *request)
{
    struct sim_op *op = &world.ops[request->op];
    const size_t at = sim_place_of(op, request->value);

    request->open = false;
    if (at == op->value_count)
        return; /* a later one was acknowledged in the same instant */
    if (reply_good(slice_of(request->reply, request->reply_size))) {
        if (op->erasure == ERASED && request->value != 0 && !world.restored[op->origin])
            sim_fail("%s takes back somebody who was erased, and says nothing",
                     world.nodes[request->node].code);
        memmove(op->values, op->values + at, (op->value_count - at) * sizeof *op->values);
        op->value_count -= at;
        sim_trace("acknowledged %s %u", world.nodes[op->origin].code, request->value);
    } else if (op->value_count > 1) {
        sim_trace("refused %s %u", world.nodes[op->origin].code, request->value);
        memmove(op->values + at, op->values + at + 1,
                (op->value_count - at - 1) * sizeof *op->values);
        op->value_count--;
    }
}

void sim_take_replies(void)
{
    for (size_t i = 0; i < SIM_REQUESTS_MAX; i++) {
        struct sim_request *request = &world.requests[i];

        if (!request->open || request->asked == ASKED_BY_TEST)
            continue;
        if (request->answered && request->asked == ASKED_WRITE)
            take_reply(request);
        else if (request->answered)
            sim_take_operators_reply(request);
        else if (world.now_ms - request->at_ms > PATIENCE_MS)
            request->open = false; /* its value stays a candidate */
    }
}

/* --- promises ----------------------------------------------------------------------------- */

/* "WORD NUMBER" in a field; 0 if it is something else. */
static uint32_t number_in(struct slice map, const char *field, const char *word)
{
    struct slice found;
    char text[64];

    if (!mp_map_get_text(map, field, &found) || !slice_copy_text(found, text, sizeof text) ||
        strncmp(text, word, strlen(word)) != 0)
        return 0;
    return (uint32_t)strtoul(text + strlen(word), NULL, 10);
}

uint32_t sim_note_of(struct slice private_fields)
{
    return number_in(private_fields, "notes", "note ");
}

/* What the node's store holds of an id in its own feed: 0 for nothing. */
static uint32_t stored_value(const struct node *node, struct store_txn *txn,
                             const struct sim_op *op, uint32_t *out_note)
{
    struct store_feed feed;
    struct store_row row;
    struct slice private_map = SLICE_NONE;
    uint32_t value = 0;
    bool live = false;

    *out_note = 0;
    if (store_get_private(txn, op->id, &private_map) == OK)
        *out_note = sim_note_of(private_map);
    if (store_get_feed(txn, node->self->code, &feed) != OK || feed.tier[0].generation == 0 ||
        store_get_row(txn, feed.tier[0].generation, op->id, &row) != OK)
        return 0;
    for (int tier = 0; tier < TIERS_PUBLISHED && value == 0; tier++)
        if ((row.tiers & (1u << tier)) && !value_is_removal(row.value[tier])) {
            value = number_in(row.value[tier], "name", "name ");
            live = true;
        }
    /* After a lost disk a field may go nowhere, until its chapter has set how far. */
    return value == 0 && live ? number_in(private_map, "name", "name ") : value;
}

static bool kept(const struct sim_op *op, uint32_t value, size_t from)
{
    for (size_t i = from; i < op->value_count; i++)
        if (op->values[i] == value)
            return true;
    return false;
}

/* An answer leaves: what it promises is in the store at this moment. */
void sim_check_reply(transport_link link, struct slice data)
{
    for (size_t i = 0; i < SIM_REQUESTS_MAX; i++) {
        const struct sim_request *request = &world.requests[i];
        const struct sim_op *op = &world.ops[request->op];
        struct node *node = world.nodes[request->node].node;
        CLEANUP(store_abort) struct store_txn txn = { 0 };
        uint32_t note;

        if (!request->open || request->link != link || request->asked != ASKED_WRITE ||
            node == NULL || !reply_good(data))
            continue;
        if (store_begin_read(node->turn->store, &txn) != OK)
            return;
        if (!kept(op, stored_value(node, &txn, op, &note),
                  sim_place_of(op, request->value) % op->value_count))
            sim_fail("%s acknowledged value %u, which its store does not hold",
                     node->self->code, request->value);
    }
}

/* Check whether a node that can give it back has the erasure. */
static bool is_erasure_held(const struct sim_op *op)
{
    for (int i = 0; i < world.plan.nodes && op->erasure == ERASED; i++)
        if (i != op->origin && (i == 0 || op->origin == 0) && !sim_lies(i) &&
            !world.restored[op->origin] &&
            world.nodes[i].seen[op->origin].mark[0].seq >= op->erased_at)
            return true;
    return false;
}

void sim_doubt_promises(int origin, uint64_t seq)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct store *store = NULL;
    struct store_feed feed;

    if (store_open(world.nodes[origin].dir, SIM_STORE_SIZE, &store) != OK)
        return;
    sim_must(store_begin_read(store, &txn), "begin");
    for (size_t i = 0; i < world.op_count; i++) {
        struct sim_op *op = &world.ops[i];
        struct store_row row;

        if (op->origin != origin)
            continue;
        op->unsure |= store_get_feed(&txn, world.nodes[origin].code, &feed) != OK ||
                      store_get_row(&txn, feed.tier[0].generation, op->id, &row) != OK ||
                      row.seq[0] > seq || row.seq[1] > seq;
        op->erasure_lost |= op->erasure != NOT_ERASED && !is_erasure_held(op);
    }
    store_abort(&txn);
    store_close(&store);
}

/* Opening a store replays its log, so read a copy. */
void sim_note_loss(int origin)
{
    struct store_txn txn = { 0 };
    struct store *store = NULL;
    struct slice own;
    char dir[300];

    sim_held_note_loss(origin);
    world.losses++;
    world.hq_behind |= origin == 0;
    for (int field = 0; field < SIM_FIELDS; field++)
        world.choices[origin][field].unsure |=
            world.choices[origin][field].made && !world.choices[origin][field].held;
    world.values_at_loss[origin] = world.value_count;
    world.settings_lost[origin] |= origin != 0 && sim_held_by_others(origin) == 0;
    (void)snprintf(dir, sizeof dir, "%s/read", world.root);
    sim_copy_directory(world.nodes[origin].dir, dir);
    world.active = SIM_NODES_MAX;
    sim_must(store_open(dir, SIM_STORE_SIZE, &store), "store_open");
    if (store == NULL)
        return;
    sim_must(store_begin_read(store, &txn), "begin");
    for (struct sim_op *op = world.ops; op < world.ops + world.op_count; op++) {
        if (op->origin != origin)
            continue;
        op->backup_note = store_get_private(&txn, op->id, &own) == OK ? sim_note_of(own) : 0;
        op->contested |=
            op->value_count > 1 || op->values[0] != op->backup_note || op->values[0] == 0;
    }
    store_abort(&txn);
    store_close(&store);
    sim_remove_tree(dir);
}

bool sim_reports_loss(int index)
{
    struct node *node = world.nodes[index].node;
    const struct restored report = restored_get(node);

    store_abort(&node->turn->txn);
    return report.went_back_s != 0;
}

/* Check whether a second history may have displaced the acknowledged value. */
static bool may_be_displaced(const struct sim_op *op)
{
    const int origin = op->origin;

    if (!world.forked[origin])
        return false;
    /* The member may have been edited in both histories. */
    if (op->contested)
        return true;
    return world.losses > 1 || world.has_former_key[origin] ||
           (origin == 0 && world.hq_gave_up);
}

/* A private field is that of the last write, unless a loss has set it back to the backup's. */
static bool is_note_right(const struct sim_op *op, uint32_t value, uint32_t note)
{
    bool is_former = note == op->backup_note;
    bool since = false;

    /* A member who had been removed by then gets the fields from the backup's history. */
    for (size_t i = 0; i < op->told_count && op->backup_note == 0; i++)
        is_former |= note == op->told[i];
    /* A removal since the backup has deleted the field, even if the id was then used again. */
    for (size_t i = 0; i < op->told_count && note == 0; i++) {
        since |= op->told[i] == op->backup_note;
        is_former |= since && op->told[i] == 0;
    }
    return note == value ||
           (world.restored[op->origin] && value <= world.values_at_loss[op->origin] &&
            (value != 0 || op->unsure) && is_former);
}

void sim_check_promises(int origin)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct node *node = world.nodes[origin].node;
    const bool is_reported = node != NULL && world.restored[origin] && sim_reports_loss(origin);

    /* What a second daemon has taken over, and not passed on, goes when that one is stopped. */
    if (node == NULL || sim_has_second_daemon(origin) ||
        (world.restored[origin] && sim_is_shut_out(origin)) || /* it fetches nothing back */
        store_begin_read(node->turn->store, &txn) != OK)
        return;
    for (size_t i = 0; i < world.op_count && !sim_failed(); i++) {
        struct sim_op *op = &world.ops[i];
        char id[UUID_TEXT_SIZE];
        uint32_t note;
        uint32_t value;

        if (op->origin != origin)
            continue;
        value = stored_value(node, &txn, op, &note);
        uuid_format(op->id, id);
        if (may_be_displaced(op) || (sim_lies(origin) && world.tainted[origin]))
            continue;
        if (!kept(op, value, 0) && !op->unsure)
            sim_fail("%s of %s has value %u, acknowledged was %u", id, node->self->code, value,
                     op->values[0]);
        else if (!is_note_right(op, value, note))
            sim_fail("%s of %s has value %u, but note %u", id, node->self->code, value, note);
        else if (note != value && !is_reported)
            sim_fail("%s has lost a private field without an alarm", node->self->code);
    }
}
