/* SPDX-License-Identifier: MPL-2.0 */
/* deferred_test.c - Test the journal of deferred writes.  model_test.c checks what readers see,
 * and power_test.c interrupts merges. */
#include "store_fixture.h"

#include "daemon/io/store/entries.h"
#include "daemon/io/store/meta.h"
#include "daemon/io/store/table.h"

#include <sodium.h>

enum { GENERATION = 5, MEMBERS = 60000, PER_TURN = 200 };

static const struct slice first_chunk = { (const uint8_t *)META_DEFERRED "\0\0\0\0\0\0\0\0",
                                          23 };

static void next_turn(struct place *place)
{
    assert_ok(store_log_turn(&place->txn, STORE_REDO_SIZE));
    assert_ok(store_checkpoint(place->store));
    assert_ok(store_begin_write(place->store, &place->txn));
}

static void add_members(struct place *place, unsigned count)
{
    for (unsigned i = 1; i <= count; i++)
        assert_ok(put(place, GENERATION, i, i, "the first version of this member", "hq"));
    next_turn(place);
}

static void add_unsorted(struct place *place, unsigned first, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        const struct change change = change_of(first + i, first + i, "new", NULL);

        assert_ok(store_put_unsorted_row(&place->txn, GENERATION, &change));
        if ((i + 1) % PER_TURN == 0)
            next_turn(place);
    }
}

/* Update member 9 after so many other writes that it is part of a burst. */
static void defer_one_update(struct place *place)
{
    add_members(place, 9);
    for (unsigned i = 0; i < 300; i++)
        assert_ok(store_put_meta_uint(&place->txn, "boot", i));
    assert_ok(put(place, GENERATION, 9, 10, "new", "new"));
    next_turn(place);
    store_abort(&place->txn);
    assert_int_equal(store_deferred_count(place->store), 2);
}

static void merge_all(struct place *place)
{
    store_abort(&place->txn);
    while (store_deferred_count(place->store) > 0)
        assert_ok(store_merge_deferred(place->store, ROWS_PER_SLICE));
}

static void a_single_update_is_not_deferred(void **state)
{
    struct place *place = *state;

    add_members(place, 1000);
    assert_ok(put(place, GENERATION, 9, 1001, "new", "new"));
    assert_int_equal(store_deferred_count(place->store), 0);
}

static void the_data_file_has_the_journal_until_a_merge(void **state)
{
    static const uint8_t example[32] = { 2, [4] = 5, [12] = 9, [21] = 1 };
    struct place *place = *state;
    struct slice chunk;

    defer_one_update(place);
    assert_ok(store_end_log(place->store));
    reopen(place);
    assert_ok(table_get(&place->txn, TABLE_META, first_chunk, &chunk));
    assert_memory_equal(chunk.data, example, sizeof example);
    assert_ok(store_check_order(place->store));
    merge_all(place);
    reopen(place);
    assert_status(table_get(&place->txn, TABLE_META, first_chunk, &chunk), NOT_FOUND);
    assert_rows(place, GENERATION, TIERS_BOTH, 7, "8@8 fh, 9@10 fh");
}

static enum status hash_bytes(void *context, struct slice bytes)
{
    uint8_t *hash = context;

    assert_int_equal(
        crypto_generichash(hash, HASH_SIZE, bytes.data, bytes.size, hash, HASH_SIZE), 0);
    return OK;
}

static void hash_entries(struct store *store, uint8_t hash[HASH_SIZE])
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };

    assert_ok(store_begin_read(store, &txn));
    assert_ok(entries_write(&txn, NULL, hash_bytes, hash));
}

static void a_backup_is_the_same_before_and_after_a_merge(void **state)
{
    struct place *place = *state;
    uint8_t before[HASH_SIZE] = { 0 };
    uint8_t after[HASH_SIZE] = { 0 };

    defer_one_update(place);
    assert_ok(store_begin_write(place->store, &place->txn));
    add_unsorted(place, 11, PER_TURN);
    store_abort(&place->txn);
    hash_entries(place->store, before);
    merge_all(place);
    hash_entries(place->store, after);
    assert_memory_equal(before, after, HASH_SIZE);
}

static void a_damaged_journal_is_reported(void **state)
{
    static const uint8_t unknown_table[32] = { 99 };
    struct place *place = *state;

    assert_ok(table_put(&place->txn, TABLE_META, first_chunk, slice_of(unknown_table, 32)));
    assert_ok(store_commit_turn(&place->txn));
    store_close(&place->store);
    assert_status(store_open(place->dir, MAP_SIZE_TEST, &place->store), STORE_DAMAGED);
}

static uint64_t bytes_written(void)
{
    char text[256] = "";
    FILE *file = fopen("/proc/self/io", "r");

    assert_non_null(file);
    assert_true(fread(text, 1, sizeof text - 1, file) > 0);
    assert_int_equal(fclose(file), 0);
    return strtoull(strstr(text, "wchar:") + strlen("wchar:"), NULL, 10);
}

/* Without deferring, each update writes two pages. */
static void scattered_updates_write_less_than_half_a_page_each(void **state)
{
    struct place *place = *state;
    uint64_t updates = 0;
    uint64_t before;

    add_members(place, MEMBERS);
    before = bytes_written();
    while (!store_merge_is_due(place->store)) {
        assert_true(++updates < MEMBERS / 2);
        assert_ok(put(place, GENERATION, 1 + updates * 7919 % MEMBERS, MEMBERS + updates, "new",
                      "new"));
        if (updates % PER_TURN == 0)
            next_turn(place);
    }
    merge_all(place);
    assert_in_range((bytes_written() - before) / updates, 1, place->store->page_size / 2);
}

static void unsorted_additions_write_less_than_a_quarter_page_each(void **state)
{
    struct place *place = *state;
    uint64_t before;

    add_members(place, MEMBERS);
    before = bytes_written();
    add_unsorted(place, MEMBERS + 1, MEMBERS / 4);
    merge_all(place);
    assert_in_range((bytes_written() - before) / (MEMBERS / 4), 1, place->store->page_size / 4);
}

int main(void)
{
#define OPEN(test) cmocka_unit_test_setup_teardown(test, place_make, place_free)
    const struct CMUnitTest tests[] = {
        OPEN(a_single_update_is_not_deferred),
        OPEN(the_data_file_has_the_journal_until_a_merge),
        OPEN(a_backup_is_the_same_before_and_after_a_merge),
        OPEN(a_damaged_journal_is_reported),
        OPEN(scattered_updates_write_less_than_half_a_page_each),
        OPEN(unsorted_additions_write_less_than_a_quarter_page_each),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
