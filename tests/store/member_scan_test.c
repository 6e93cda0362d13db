/* SPDX-License-Identifier: MPL-2.0 */
/* member_scan_test.c - Test the position, the budget and the end of a scan of members. */
#include "tests/store/store_fixture.h"

#include "daemon/records/member_scan.h"

#define GENERATION 1
#define EMPTY_MAP "\x80"

/* Rows 1 and 5 are members, row 2 is a transfer, and row 3 is a tombstone. */
static int make_rows(void **state)
{
    struct change transfer = change_of(2, 2, EMPTY_MAP, NULL);
    struct place *place;

    (void)place_make(state);
    place = *state;
    transfer.type = RECORD_TRANSFER;
    assert_ok(put(place, GENERATION, 1, 1, EMPTY_MAP, NULL));
    assert_ok(store_put_row(&place->txn, GENERATION, &transfer));
    assert_ok(put(place, GENERATION, 3, 3, NIL, NULL));
    assert_ok(put(place, GENERATION, 5, 5, EMPTY_MAP, NULL));
    return 0;
}

static void keeps_its_limits(void **state)
{
    static const struct {
        uint64_t after, last;
        size_t rows_max;
        bool looks_ahead;
        const char *found;
        uint64_t reached;
        enum status result;
    } rows[] = {
        { 0, 9, 9, false, "135", 5, OK },   /* everything */
        { 0, 9, 2, false, "1", 2, AGAIN },  /* other records use up the budget */
        { 2, 4, 9, false, "3", 3, OK },     /* a range */
        { 2, 5, 2, false, "35", 5, AGAIN }, /* the budget ends with the rows */
        { 2, 5, 2, true, "35", 5, OK },     /* the same, looking ahead */
        { 2, 5, 1, true, "3", 3, AGAIN },   /* looking ahead does not move the position */
    };
    struct place *place = *state;

    for (size_t i = 0; i < COUNT_OF(rows); i++) {
        CLEANUP(member_scan_close)
        struct member_scan scan = member_scan_of(&place->txn, GENERATION, TIERS_BOTH);
        uint64_t position = rows[i].after;
        char found[8] = "";

        member_scan_limit(&scan, &position, rows[i].last, rows[i].rows_max);
        scan.looks_ahead = rows[i].looks_ahead;
        while (member_scan_next(&scan))
            text_add(found, sizeof found, "%u", (unsigned)scan.row.seq);
        assert_string_equal(found, rows[i].found);
        assert_int_equal(position, rows[i].reached);
        assert_status(member_scan_result(&scan), rows[i].result);
    }
}

static void the_caller_can_end_it(void **state)
{
    struct place *place = *state;
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_of(&place->txn, GENERATION, TIERS_BOTH);

    assert_true(member_scan_next(&scan));
    assert_status(member_scan_result(&scan), AGAIN);
    scan.status = NO_MEMORY;
    assert_false(member_scan_next(&scan));
    assert_status(member_scan_result(&scan), NO_MEMORY);
}

static void generation_zero_is_empty(void **state)
{
    CLEANUP(member_scan_close) struct member_scan scan = member_scan_of(NULL, 0, TIERS_BOTH);

    (void)state;
    assert_false(member_scan_next(&scan));
    assert_ok(member_scan_result(&scan));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(keeps_its_limits, make_rows, place_free),
        cmocka_unit_test_setup_teardown(the_caller_can_end_it, make_rows, place_free),
        cmocka_unit_test(generation_zero_is_empty),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
