/* SPDX-License-Identifier: MPL-2.0 */
/* census_upgrade_test.c - a node corrects the counters of linked members that an older version
 * has stored. */
#include "daemon/core/census.h"
#include "daemon/io/store/meta.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "tests/store/node_fixture.h"

static uint32_t own_generation(const struct hq *hq)
{
    return hq->node->feeds->list[hq->node->feeds->own]->stored.tier[TIER_FEDERATION].generation;
}

/* Store a member in the way of an older version, and count it in the given generations. */
static void put_as_before(struct store_txn *txn, uint32_t generation, uint8_t number,
                          const char *link, const uint32_t *counted_in, size_t count)
{
    struct change change = { .type = RECORD_MEMBER, .tiers = TIERS_BOTH, .seq = 1000 + number };
    struct census_delta deltas[CENSUS_DELTAS_MAX];
    struct mp_writer writer;
    uint8_t value[128];

    mp_writer_init(&writer, value, sizeof value);
    mp_write_map(&writer, 3);
    mp_write_key_text(&writer, "hq_link", link);
    mp_write_key_text(&writer, "kind", "individual");
    mp_write_key_text(&writer, "status", "active");
    memset(change.id, number, ID_SIZE);
    change.value[TIER_FEDERATION] = mp_writer_bytes(&writer);
    change.value[TIER_HQ] = slice_of("\x80", 1);
    assert_ok(store_put_row(txn, generation, &change));
    assert_int_equal(census_deltas(SLICE_NONE, change.value[TIER_FEDERATION], deltas), 2);
    for (size_t i = 0; i < 2 * count; i++) {
        deltas[i % 2].key[CENSUS_LINKED_AT] = 0;
        assert_ok(store_census_add(txn, counted_in[i / 2], deltas[i % 2].key, 1));
    }
    if (count == 2)
        assert_ok(store_set_person(txn, "hq", change.id, PERSON_ANONYMOUS,
                                   (const uint8_t[PERSON_HASH_SIZE]){ 0 }));
}

/* Commit as a version that counts its starts only in META_BOOT, and start this version. */
static void upgrade(struct hq *hq, struct store_txn *txn)
{
    assert_ok(store_put_meta_uint(txn, META_BOOT, hq->node->self->boot + 1));
    assert_ok(store_commit_turn(txn));
    node_close(&hq->node);
    hq_start(hq);
}

static enum status add_linked(void *context, const uint8_t key[CENSUS_KEY_SIZE], uint64_t count)
{
    *(uint64_t *)context += key[CENSUS_LINKED_AT] * count;
    return OK;
}

static void assert_linked(struct hq *hq, uint32_t generation, uint64_t expected)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    uint64_t linked = 0;

    assert_ok(store_begin_read(hq->node->turn->store, &txn));
    assert_ok(store_census_scan(&txn, generation, NULL, 0, add_linked, &linked));
    assert_int_equal(linked, 2 * expected); /* by country and by month */
}

static void assert_counts(struct hq *hq, uint64_t members, uint64_t linked)
{
    const struct slice counts = ask_ok(hq, "counts", NULL, NULL, NULL, NULL);

    assert_int_equal(uint_of(counts, "memberships"), members + linked);
    assert_int_equal(uint_of(counts, "linked"), linked);
    assert_int_equal(uint_of(counts, "persons"), members);
    assert_linked(hq, own_generation(hq), linked);
}

static void test_every_generation_is_corrected(void **state)
{
    struct hq *hq = *state;
    const uint32_t totals[] = { own_generation(hq), 0 };
    uint32_t staged = 0;
    uint32_t uncounted = 0;
    struct store_txn txn;

    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    assert_ok(store_new_generation(&txn, &uncounted));
    /* The upgrade must not count its way through the unused numbers. */
    assert_ok(meta_put_own(&txn, META_GENERATION, UINT32_MAX - 1));
    assert_ok(store_new_generation(&txn, &staged));
    put_as_before(&txn, totals[0], 1, "home", totals, 2);
    put_as_before(&txn, totals[0], 2, "ended", totals, 2);
    put_as_before(&txn, totals[0], 3, "extra", totals, 2);
    put_as_before(&txn, staged, 4, "home", &staged, 1);
    put_as_before(&txn, uncounted, 5, "home", NULL, 0);
    upgrade(hq, &txn);
    assert_counts(hq, 1, 2);
    assert_linked(hq, staged, 1);
    assert_linked(hq, uncounted, 0);

    /* A downgrade and a second upgrade move nobody twice. */
    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    put_as_before(&txn, totals[0], 6, "extra", totals, 2);
    upgrade(hq, &txn);
    assert_counts(hq, 1, 3);
    assert_linked(hq, staged, 1);
}

static void test_an_ordinary_start_reads_no_rows(void **state)
{
    struct hq *hq = *state;
    const uint32_t totals[] = { own_generation(hq), 0 };
    struct store_txn txn;

    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    upgrade(hq, &txn);
    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    put_as_before(&txn, totals[0], 1, "home", totals, 2);
    assert_ok(store_commit_turn(&txn));
    node_close(&hq->node);
    hq_start(hq);
    assert_linked(hq, totals[0], 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_every_generation_is_corrected, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_an_ordinary_start_reads_no_rows, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
