/* SPDX-License-Identifier: MPL-2.0 */
/* boundary_test.c - Check that a feed takes the same space wherever it is in the tables. */
#include "store_fixture.h"

#include "daemon/io/store/pack.h"

enum { MEMBERS = 6000, PER_TURN = 500 };

static const char *text_of(size_t size)
{
    static char text[RECORD_SIZE_MAX + 1];

    memset(text, 'x', size);
    text[size] = '\0';
    return text;
}

static uint64_t commit_and_weigh(struct place *place)
{
    uint64_t bytes;

    assert_ok(store_commit_turn(&place->txn));
    bytes = store_used_bytes(place->store);
    assert_ok(store_begin_write(place->store, &place->txn));
    return bytes;
}

/* Add members with ascending ids, and return the bytes that they take. */
static uint64_t import(struct place *place, uint32_t generation)
{
    const uint64_t before = commit_and_weigh(place);

    for (unsigned seq = 1; seq <= MEMBERS; seq++) {
        struct change change = change_of(seq, seq, text_of(100 + seq % 50), "hq");

        pack_u64(&(struct packer){ change.id }, seq);
        assert_ok(store_put_row(&place->txn, generation, &change));
        if (seq % PER_TURN == 0)
            (void)commit_and_weigh(place);
    }
    return commit_and_weigh(place) - before;
}

static void rows_in_front_of_another_feed_fill_their_pages(void **state)
{
    static const struct {
        unsigned count;
        size_t size;
    } followers[] = { { 1, 1 }, { 2, 1900 }, { 3, 9000 }, { 7, 100 }, { 300, 100 } };
    struct place *place = *state;
    const uint64_t as_last = import(place, 1);

    for (uint32_t i = 0; i < sizeof followers / sizeof followers[0]; i++) {
        const uint32_t generation = 255 + 2 * i;
        struct store_row row;
        uint8_t id[ID_SIZE];

        for (unsigned n = 1; n <= followers[i].count; n++)
            assert_ok(put(place, generation + 1, n, n, text_of(followers[i].size), NULL));
        assert_in_range(import(place, generation), 1, as_last * 11 / 10);
        for (unsigned n = 1; n <= followers[i].count; n++) {
            id_of(n, id);
            assert_ok(store_get_row(&place->txn, generation + 1, id, &row));
            assert_true(slice_is_text(row.value[0], text_of(followers[i].size)));
        }
    }
    reopen(place);
    assert_ok(store_check_order(place->store));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(rows_in_front_of_another_feed_fill_their_pages,
                                        place_make, place_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
