/* SPDX-License-Identifier: MPL-2.0 */
/* range_test.c - Check that ranges in the history read like the entries that they stand for. */
#include "daemon/io/store/meta.h"
#include "daemon/io/store/table.h"
#include "daemon/members/imports.h"
#include "store_fixture.h"

#define MEMBERS 600
#define ENTRIES_MAX (3 * MEMBERS)

/* What the history should hold, by entry number. */
static struct expected {
    enum { GONE, PLAIN, ADDITION, MARK } kind;
    struct store_addition addition;
} model[ENTRIES_MAX];
static uint64_t last;

/* Each property changes at some point, and the ids share no bytes at first and many later. */
static struct store_addition addition_of(uint64_t n)
{
    struct store_addition addition = { .time_s = 1000 + (n > 100),
                                       .who = n > 110 ? "the longest name of an author.." : "a",
                                       .import = n > 120 ? UINT32_MAX : 1,
                                       .seq = n + (n > 130) };

    id_of(n, addition.id);
    (void)snprintf((char *)addition.hash, sizeof addition.hash, "hash%03u",
                   (unsigned)(n % 1000));
    if (n > 300)
        memset(addition.id, 7, 8);
    return addition;
}

static void add(struct place *place, uint64_t n)
{
    const struct store_addition addition = addition_of(n);

    assert_ok(store_append_addition(&place->txn, &addition));
    model[++last] = (struct expected){ ADDITION, addition };
    model[++last] = (struct expected){ MARK, addition };
}

static int set_up(void **state)
{
    memset(model, 0, sizeof model);
    last = 0;
    return place_make(state);
}

static void fill(struct place *place)
{
    for (uint64_t n = 1; n <= MEMBERS; n++) {
        add(place, n);
        if (n == 140 || n == 141) {
            assert_ok(store_append_history(&place->txn, 5, slice_of_text("plain")));
            model[++last] = (struct expected){ PLAIN, { .time_s = 5 } };
        }
    }
}

static void assert_entry(uint64_t number, uint64_t time_s, struct slice value)
{
    const struct store_addition *addition = &model[number].addition;
    struct history_entry entry;
    struct import_mark mark;

    assert_int_equal(time_s, addition->time_s);
    if (model[number].kind == PLAIN) {
        assert_slice(value, "plain");
        return;
    }
    assert_true(history_read(value, &entry));
    assert_slice(entry.who, addition->who);
    assert_memory_equal(entry.id, addition->id, ID_SIZE);
    if (model[number].kind == ADDITION) {
        assert_slice(entry.op, "add");
        assert_int_equal(entry.seq, addition->seq);
        assert_int_equal(entry.before[0].size + entry.before[1].size + entry.before[2].size, 0);
        return;
    }
    assert_true(import_mark_read(&entry, &mark));
    assert_true(mark.kind == MARK_ADDED && !mark.bulk && mark.import == addition->import);
    assert_true(slice_equal(mark.hash, slice_of(addition->hash, sizeof addition->hash)));
}

static uint64_t previous(uint64_t number)
{
    do
        number--;
    while (number > 0 && model[number].kind == GONE);
    return number;
}

struct scan {
    uint64_t at;
    size_t left;
};

static enum status visit(void *context, uint64_t number, uint64_t time_s, struct slice value)
{
    struct scan *scan = context;

    assert_int_equal(number, previous(scan->at));
    assert_entry(number, time_s, value);
    scan->at = number;
    assert_true(scan->left > 0);
    return --scan->left == 0 ? AGAIN : OK;
}

/* Read in both directions from every position. */
static void assert_history(struct place *place)
{
    struct scan scan = { last + 1, SIZE_MAX };
    struct store_history_entry stored;
    uint64_t number = 0;

    assert_ok(store_last_history(&place->txn, &number));
    assert_int_equal(number, last);
    assert_ok(store_scan_history(&place->txn, UINT64_MAX, visit, &scan));
    assert_int_equal(previous(scan.at), 0);
    for (uint64_t after = 0; after <= last; after++) {
        scan = (struct scan){ after + 1, 3 };
        assert_ok(store_scan_history(&place->txn, after + 1, visit, &scan));
        assert_true(scan.left == 0 || previous(scan.at) == 0);
        for (number = after + 1; number <= last && model[number].kind == GONE;)
            number++;
        assert_status(store_next_history(&place->txn, after, &stored),
                      number > last ? NOT_FOUND : OK);
        if (number > last)
            continue;
        assert_int_equal(stored.number, number);
        assert_entry(number, stored.time_s, stored.value);
    }
}

static bool table_has(struct place *place, const uint8_t *bytes, size_t size)
{
    CLEANUP(table_scan_close) struct table_scan scan = { 0 };
    struct slice key;
    struct slice value;

    assert_ok(table_scan_open(&place->txn, TABLE_HISTORY, SLICE_NONE, &scan));
    while (table_scan_next(&scan, &key, &value) == OK)
        if (memmem(value.data, value.size, bytes, size) != NULL)
            return true;
    return false;
}

static void ranges_read_like_entries(void **state)
{
    struct place *place = *state;
    uint64_t records = 0;

    fill(place);
    assert_history(place);
    add(place, MEMBERS + 1); /* only the commit writes this one */
    reopen(place);
    assert_history(place);
    assert_ok(table_count(&place->txn, TABLE_HISTORY, &records));
    assert_true(records < MEMBERS / 20);
}

static void a_failed_turn_leaves_nothing(void **state)
{
    struct place *place = *state;

    add(place, 1);
    store_abort(&place->txn);
    last = 0;
    assert_ok(store_begin_write(place->store, &place->txn));
    add(place, 2);
    assert_history(place);
}

static bool is_multiple(void *context, struct slice value)
{
    struct history_entry entry;

    return history_read(value, &entry) && entry.id[ID_SIZE - 1] % *(const int *)context == 0;
}

static void purged_members_leave_no_trace(void **state)
{
    int divisors[] = { 97, 7, 3, 2, 1 };
    struct place *place = *state;

    fill(place);
    for (size_t i = 0; i < sizeof divisors / sizeof divisors[0]; i++) {
        for (uint64_t from = 1; from != 0;)
            assert_ok(
                store_purge_history(&place->txn, from, 9, is_multiple, &divisors[i], &from));
        for (uint64_t number = 1; number <= last; number++) {
            const struct store_addition *addition = &model[number].addition;

            if (model[number].kind == PLAIN)
                continue;
            if (addition->id[ID_SIZE - 1] % divisors[i] == 0)
                model[number].kind = GONE;
            assert_int_equal(table_has(place, addition->hash, sizeof addition->hash),
                             model[number].kind != GONE);
        }
        assert_history(place);
    }
}

static void a_range_is_pruned_whole(void **state)
{
    struct place *place = *state;

    for (uint64_t n = 99; n <= 102; n++) /* two ranges */
        add(place, n);
    assert_ok(store_prune_history(&place->txn, 3, 100));
    assert_history(place);
    assert_ok(store_prune_history(&place->txn, 8, 1));
    memset(model, 0, 5 * sizeof model[0]);
    assert_history(place);
}

static void damaged_ranges_are_reported(void **state)
{
    const struct store_addition addition = addition_of(1);
    uint8_t bytes[RANGE_SIZE_MAX];
    struct range range;
    struct slice value;

    (void)state;
    range_init(&range, 1, &addition);
    value = range_encode(&range, 0, 1, bytes);
    assert_ok(range_decode(2, 0, value, &range));
    assert_status(range_decode(1, 0, value, &range), STORE_DAMAGED);
    for (size_t size = 1; size < value.size; size++)
        assert_status(range_decode(2, 0, slice_of(bytes, size), &range), STORE_DAMAGED);
    /* Append too many members, each with the same id. */
    memset(bytes + value.size, ID_SIZE, sizeof bytes - value.size);
    value.size += (1 + sizeof addition.hash) * RANGE_MEMBERS_MAX;
    assert_status(range_decode(1000, 0, value, &range), STORE_DAMAGED);
}

int main(void)
{
#define OPEN(test) cmocka_unit_test_setup_teardown(test, set_up, place_free)
    const struct CMUnitTest tests[] = {
        OPEN(ranges_read_like_entries),
        OPEN(a_failed_turn_leaves_nothing),
        OPEN(purged_members_leave_no_trace),
        OPEN(a_range_is_pruned_whole),
        cmocka_unit_test(damaged_ranges_are_reported),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
