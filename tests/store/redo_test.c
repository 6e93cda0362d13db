/* SPDX-License-Identifier: MPL-2.0 */
/* redo_test.c - the redo log: cut, lost, old, foreign, damaged; failed turns; who sees what.
 * store_close makes no checkpoint, so it leaves what a kill leaves. */
#include "store_fixture.h"

#include "daemon/io/store/meta.h"
#include "daemon/io/store/table.h"

#include <signal.h>
#include <sys/resource.h>

enum { LOG_SIZE = 64 * 1024, SECTOR = 512, TURN_SPACE = 2 * REDO_BLOCK };

struct copy {
    size_t size;
    uint8_t bytes[1024 * 1024];
};
static struct copy data, redo, other;

static const char *path_of(const struct place *place, const char *name)
{
    static char path[256];

    (void)snprintf(path, sizeof path, "%s/db/%s", place->dir, name);
    return path;
}

static void take(const struct place *place, const char *name, struct copy *out)
{
    FILE *file = fopen(path_of(place, name), "rb");

    assert_non_null(file);
    out->size = fread(out->bytes, 1, sizeof out->bytes, file);
    assert_true(feof(file));
    fclose(file);
}

static void put_back(const struct place *place, const char *name, const struct copy *copy)
{
    FILE *file = fopen(path_of(place, name), "wb");

    assert_non_null(file);
    assert_int_equal(fwrite(copy->bytes, 1, copy->size, file), copy->size);
    assert_int_equal(fclose(file), 0);
}

static void begin_turn(struct place *place, uint64_t number, size_t size)
{
    static uint8_t filler[2 * REDO_RECORD_MAX];

    memset(filler, (int)number, size);
    assert_ok(store_begin_write(place->store, &place->txn));
    assert_ok(store_put_meta(&place->txn, "filler", slice_of(filler, size)));
    assert_ok(store_put_meta_uint(&place->txn, "turn", number));
}

static void turn(struct place *place, uint64_t number)
{
    begin_turn(place, number, 6000);
    assert_ok(store_log_turn(&place->txn, LOG_SIZE));
    assert_ok(store_flush(place->store));
}

static uint64_t seen_by(enum status (*begin)(struct store *, struct store_txn *),
                        struct place *place, const char *name)
{
    struct store_txn txn = { 0 };
    uint64_t number = 0;

    assert_ok(begin(place->store, &txn));
    assert_ok(meta_get_own(&txn, name, &number));
    store_abort(&txn);
    return number;
}

static void assert_start(struct place *place, uint64_t number, bool must_recover)
{
    bool copied = !must_recover;

    store_close(&place->store);
    assert_ok(store_open(place->dir, MAP_SIZE_TEST, &place->store));
    assert_int_equal(seen_by(store_begin_read, place, "turn"), number);
    assert_ok(store_marker_check(place->store, place->dir, &copied));
    assert_int_equal(copied, must_recover);
}

/* Turn 1 is in the data file, 2 to 4 are in the log. */
static int four_turns(void **state)
{
    struct place *place;

    (void)place_make(state);
    place = *state;
    store_abort(&place->txn);
    assert_ok(store_marker_renew(place->store, place->dir));
    for (uint64_t number = 1; number <= 4; number++)
        turn(place, number);
    take(place, "data.mdb", &data);
    take(place, STORE_REDO_NAME, &redo);
    return 0;
}

static void a_turn_leaves_the_data_file_alone(void **state)
{
    struct place *place = *state;

    turn(place, 5);
    assert_int_equal(seen_by(store_begin_read, place, "turn"), 5);
    assert_int_equal(seen_by(store_begin_snapshot, place, "turn"), 1);
    assert_start(place, 5, false);
    take(place, "data.mdb", &other);
    assert_memory_equal(other.bytes, data.bytes, data.size);
}

static void a_record_cut_at_each_sector_never_was(void **state)
{
    const size_t last = REDO_BLOCK + 2 * TURN_SPACE;

    for (size_t cut = 0; cut < 6000; cut += SECTOR)
        for (int alone = 0; alone < 2; alone++) {
            other = redo;
            memset(other.bytes + last + cut, 0, alone ? SECTOR : TURN_SPACE - cut);
            put_back(*state, STORE_REDO_NAME, &other);
            assert_start(*state, 3, false);
        }
}

static void damage_before_a_whole_record_is_seen(void **state)
{
    redo.bytes[REDO_BLOCK + TURN_SPACE + 100] ^= 1;
    put_back(*state, STORE_REDO_NAME, &redo);
    assert_start(*state, 2, true);
}

/* Turns 5 to 7, of which the disk may have got any. */
static void log_three_copies(struct place *place)
{
    for (uint64_t number = 5; number <= 7; number++) {
        begin_turn(place, number, 6000);
        assert_ok(store_log_copy(&place->txn, LOG_SIZE));
        assert_false(store_is_flushed(place->store));
    }
}

static void spoil_turn(struct place *place, size_t number)
{
    take(place, STORE_REDO_NAME, &other);
    other.bytes[REDO_BLOCK + (number - 2) * TURN_SPACE + 100] ^= 1;
    put_back(place, STORE_REDO_NAME, &other);
}

static void copies_outlive_the_process_and_end_at_the_first_torn_one(void **state)
{
    log_three_copies(*state);
    assert_start(*state, 7, false);
    spoil_turn(*state, 6);
    assert_start(*state, 5, false);
    spoil_turn(*state, 5);
    assert_start(*state, 4, false);
}

static void damage_before_a_copy_is_seen(void **state)
{
    log_three_copies(*state);
    spoil_turn(*state, 5);
    spoil_turn(*state, 4);
    assert_start(*state, 3, true);
}

static void damage_to_a_copy_before_a_turn_is_seen(void **state)
{
    log_three_copies(*state);
    turn(*state, 8);
    spoil_turn(*state, 6);
    assert_start(*state, 5, true);
}

static void a_shortened_log_is_seen(void **state)
{
    redo.size = REDO_BLOCK + TURN_SPACE;
    put_back(*state, STORE_REDO_NAME, &redo);
    assert_start(*state, 2, true);
}

static void a_lost_log_is_remembered_until_the_marker_is_renewed(void **state)
{
    struct place *place = *state;

    assert_int_equal(unlink(path_of(place, STORE_REDO_NAME)), 0);
    assert_start(place, 1, true);
    turn(place, 9);
    assert_start(place, 9, true);
    assert_ok(store_marker_renew(place->store, place->dir));
    assert_start(place, 9, false);
}

static void an_old_log_is_seen(void **state)
{
    struct place *place = *state;

    assert_ok(store_checkpoint(place->store));
    turn(place, 5);
    put_back(place, STORE_REDO_NAME, &redo);
    assert_start(place, 4, true);
}

static void an_old_data_file_gets_no_newer_records(void **state)
{
    struct place *place = *state;

    assert_ok(store_checkpoint(place->store));
    for (uint64_t number = 5; number <= 7; number++) /* over all of the round before */
        turn(place, number);
    store_close(&place->store);
    put_back(place, "data.mdb", &data);
    assert_start(place, 1, true);
}

static void the_log_of_another_store_is_seen(void **state)
{
    void *twin = NULL;

    (void)four_turns(&twin);
    (void)place_free(&twin);
    put_back(*state, STORE_REDO_NAME, &redo);
    assert_start(*state, 1, true);
}

static void a_failed_turn_takes_no_other_along(void **state)
{
    struct place *place = *state;

    begin_turn(place, 99, 10);
    store_abort(&place->txn);
    assert_int_equal(seen_by(store_begin_read, place, "turn"), 4);
    assert_ok(store_checkpoint(place->store));
    assert_start(place, 4, false);
}

static void a_refused_put_is_not_replayed(void **state)
{
    struct place *place = *state;

    begin_turn(place, 5, 10);
    assert_status(
        table_insert(&place->txn, TABLE_META, slice_of_text("turn"), slice_of_text("12345678")),
        EXISTS);
    assert_ok(store_log_turn(&place->txn, LOG_SIZE));
    assert_start(place, 5, false);
}

static void large_turns_and_a_full_log_are_checkpoints(void **state)
{
    struct place *place = *state;

    begin_turn(place, 5, REDO_RECORD_MAX + 1);
    assert_ok(store_log_turn(&place->txn, LOG_SIZE));
    assert_int_equal(seen_by(store_begin_snapshot, place, "turn"), 5);
    for (uint64_t number = 6; number <= 15; number++)
        turn(place, number);
    assert_int_equal(seen_by(store_begin_snapshot, place, "turn"), 13);
    assert_start(place, 15, false);
}

static void a_checkpoint_within_a_turn_comes_with_its_commit(void **state)
{
    struct place *place = *state;

    begin_turn(place, 5, 10);
    assert_status(store_checkpoint(place->store), AGAIN);
    assert_ok(store_log_turn(&place->txn, LOG_SIZE));
    assert_int_equal(seen_by(store_begin_snapshot, place, "turn"), 5);
}

static void a_checkpoint_without_room_keeps_the_log(void **state)
{
    struct place *place = *state;
    enum status checkpoint, next;
    struct rlimit limit;

    (void)signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &limit), 0);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 8192, limit.rlim_max }), 0);
    checkpoint = store_checkpoint(place->store);
    begin_turn(place, 5, 10);
    next = store_log_turn(&place->txn, LOG_SIZE);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &limit), 0);
    assert_status(checkpoint, NO_SPACE);
    assert_status(next, NO_SPACE);
    assert_int_equal(seen_by(store_begin_read, place, "turn"), 4);
    assert_start(place, 4, false);
}

static void the_format_is_another_only_while_there_is_a_log(void **state)
{
    struct place *place = *state;

    assert_true(seen_by(store_begin_snapshot, place, META_FORMAT) > STORE_FORMAT);
    assert_ok(store_end_log(place->store));
    assert_int_equal(seen_by(store_begin_snapshot, place, META_FORMAT), STORE_FORMAT);
    assert_int_not_equal(access(path_of(place, STORE_REDO_NAME), F_OK), 0);
    assert_start(place, 4, false);
}

static void compacting_leaves_no_log(void **state)
{
    struct place *place = *state;

    assert_ok(compact_at_once(place));
    assert_int_not_equal(access(path_of(place, STORE_REDO_NAME), F_OK), 0);
    assert_start(place, 4, false);
}

static void memory_goes_back_when_nobody_uses_it(void **state)
{
    struct place *place = *state;
    struct rlimit limit;

    assert_status(store_give_memory_back(place->store), AGAIN);
    assert_ok(store_checkpoint(place->store));
    assert_ok(store_begin_snapshot(place->store, &place->txn));
    assert_status(store_give_memory_back(place->store), AGAIN);
    store_abort(&place->txn);
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 64, limit.rlim_max }), 0);
    assert_int_equal(dup2(STDERR_FILENO, 32), 32);
    assert_status(store_give_memory_back(place->store), AGAIN);
    close(32);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
    assert_ok(store_give_memory_back(place->store));
    turn(place, 5);
    assert_start(place, 5, false);
}

int main(void)
{
#define LOGGED(test) cmocka_unit_test_setup_teardown(test, four_turns, place_free)
    const struct CMUnitTest tests[] = {
        LOGGED(a_turn_leaves_the_data_file_alone),
        LOGGED(a_record_cut_at_each_sector_never_was),
        LOGGED(damage_before_a_whole_record_is_seen),
        LOGGED(copies_outlive_the_process_and_end_at_the_first_torn_one),
        LOGGED(damage_before_a_copy_is_seen),
        LOGGED(damage_to_a_copy_before_a_turn_is_seen),
        LOGGED(a_shortened_log_is_seen),
        LOGGED(a_lost_log_is_remembered_until_the_marker_is_renewed),
        LOGGED(an_old_log_is_seen),
        LOGGED(an_old_data_file_gets_no_newer_records),
        LOGGED(the_log_of_another_store_is_seen),
        LOGGED(a_failed_turn_takes_no_other_along),
        LOGGED(a_refused_put_is_not_replayed),
        LOGGED(large_turns_and_a_full_log_are_checkpoints),
        LOGGED(a_checkpoint_within_a_turn_comes_with_its_commit),
        LOGGED(a_checkpoint_without_room_keeps_the_log),
        LOGGED(the_format_is_another_only_while_there_is_a_log),
        LOGGED(compacting_leaves_no_log),
        LOGGED(memory_goes_back_when_nobody_uses_it),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
