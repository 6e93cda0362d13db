/* SPDX-License-Identifier: MPL-2.0 */
/* work_fixture.h - Give a test's HQ node thousands of members, and count its calls of LMDB.
 *
 * This header includes node_fixture.h.  Include it first, and only once per program. */
#ifndef CHAPTERD_WORK_FIXTURE_H
#define CHAPTERD_WORK_FIXTURE_H

#include "tests/store/node_fixture.h"

#include "daemon/gate/gate.h"
#include "daemon/io/store/state.h"
#include "daemon/own/fields.h"
#include "daemon/own/lapse_survey.h"
#include "daemon/turn/jobs.h"
#include "proto/base/date.h"

#include <dlfcn.h>
#include <sodium.h>

enum { MEMBERS = 3000, READS_MAX = MEMBERS / 5, SMALL_SLICE = 32, FIELDS_SIZE = 256 };

/* --- counting the work -------------------------------------------------------------------- */

static struct {
    size_t reads;      /* with a cursor */
    size_t lookups;    /* without one */
    size_t of_persons; /* reads and writes */
    size_t jumps;      /* writes of persons whose key is below the table's previous one */
} work;

static inline bool is_table(MDB_cursor *cursor, enum table table)
{
    return fake_node != NULL && fake_node->turn->store != NULL &&
           mdb_cursor_dbi(cursor) == fake_node->turn->store->tables[table];
}

int mdb_cursor_get(MDB_cursor *cursor, MDB_val *key, MDB_val *data, MDB_cursor_op op)
{
    static __typeof__(mdb_cursor_get) *real;

    if (real == NULL)
        *(void **)&real = dlsym(RTLD_NEXT, "mdb_cursor_get");
    work.reads++;
    work.of_persons += is_table(cursor, TABLE_PERSONS) || is_table(cursor, TABLE_PERSON_OF);
    return real(cursor, key, data, op);
}

int mdb_get(MDB_txn *txn, MDB_dbi dbi, MDB_val *key, MDB_val *data)
{
    static __typeof__(mdb_get) *real;

    if (real == NULL)
        *(void **)&real = dlsym(RTLD_NEXT, "mdb_get");
    work.lookups++;
    return real(txn, dbi, key, data);
}

int mdb_cursor_put(MDB_cursor *cursor, MDB_val *key, MDB_val *data, unsigned flags)
{
    static __typeof__(mdb_cursor_put) *real;
    static uint8_t previous[2][64];
    const bool by_hash = is_table(cursor, TABLE_PERSONS);

    if (real == NULL)
        *(void **)&real = dlsym(RTLD_NEXT, "mdb_cursor_put");
    if (by_hash || is_table(cursor, TABLE_PERSON_OF)) {
        work.of_persons++;
        work.jumps += memcmp(key->mv_data, previous[by_hash], key->mv_size) < 0;
        memcpy(previous[by_hash], key->mv_data, key->mv_size);
    }
    return real(cursor, key, data, flags);
}

/* --- members ------------------------------------------------------------------------------ */

/* The ids are in no order. */
static inline struct write_op op_on(unsigned member)
{
    struct write_op op = { .has_id = true, .source = FROM_UNDO };

    crypto_generichash(op.id, ID_SIZE, (const uint8_t *)&member, sizeof member, NULL, 0);
    op.id[6] = 0x40;
    op.id[8] = 0x80;
    return op;
}

static inline void write_numbered(struct mp_writer *writer, const char *key, unsigned number)
{
    char text[32];

    (void)snprintf(text, sizeof text, "m%u@x.org", number);
    mp_write_key_text(writer, key, text);
}

/* Write a member into the next turn.  Address 0 means none. */
static inline void put_member(struct hq *hq, unsigned member, unsigned address, int days_left,
                              bool active)
{
    struct write_op op = op_on(member);
    struct write_result result;
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];
    char date[DATE_TEXT_SIZE];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 5);
    if (address != 0) {
        write_numbered(&writer, "email", address);
    } else {
        mp_write_text(&writer, "email");
        mp_write_nil(&writer);
    }
    mp_write_key_text(&writer, "expires", date_format(clock_wall_day() + days_left, date));
    write_numbered(&writer, "external_id", member);
    mp_write_key_text(&writer, "name", "Somebody");
    mp_write_key_text(&writer, "status", active ? "active" : "lapsed");
    op.fields = mp_writer_bytes(&writer);
    assert_ok(gate_apply(hq->node, &op, "test", &result));
    /* A random import may have given this number or address to a member who was then erased. */
    if (result.status != OK &&
        (result.refusal.cause == NULL || strcmp(result.refusal.cause, "matches-erased") != 0))
        fail_msg("member %u is refused: %s", member, result.error);
}

static inline void remove_member(struct hq *hq, unsigned member, const char *who)
{
    struct write_op op = op_on(member);
    struct write_result result;

    op.remove = true;
    assert_ok(gate_apply(hq->node, &op, who, &result));
}

/* Let time pass, and finish the background work. */
static inline void settle(struct hq *hq)
{
    for (int round = 0; round < 3; round++) {
        monotonic_ms += JOB_PAUSE_MS;
        wall_ms += JOB_PAUSE_MS;
        do
            turns(hq, 1);
        while (hq->node->turn->more || hq->node->lapse_survey->phase == SURVEY_READING);
    }
    fake_clear();
}

static inline void put_all(struct hq *hq)
{
    for (unsigned i = 0; i < MEMBERS; i++)
        put_member(hq, i, 1 + i, 2, true);
    settle(hq);
}

static inline void restart(struct hq *hq)
{
    fake_node = NULL;
    node_close(&hq->node);
    hq_start(hq);
    hq->node->self->config.rows_per_slice = SMALL_SLICE;
    monotonic_ms += SIGN_WAIT_MS;
}

static inline void drop_next_turn(struct hq *hq)
{
    drop_turn = true;
    turns(hq, 1);
    monotonic_ms += JOB_PAUSE_MS;
}

/* Begin on the 27th, so that a count date is near. */
static inline int set_up(void **state)
{
    (void)hq_new(state);
    settle(*state);
    monotonic_ms += INT64_C(26000) * DATE_SECONDS;
    wall_ms += INT64_C(26000) * DATE_SECONDS;
    settle(*state);
    return 0;
}

static inline int tear_down(void **state)
{
    fake_node = NULL;
    return hq_free(state);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

#endif
