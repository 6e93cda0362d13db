/* SPDX-License-Identifier: MPL-2.0 */
/* upgrade_test.c - Convert stores of format 1 whose values no recorded store has. */
#include "daemon/core/census.h"
#include "daemon/hq/invitation.h"
#include "daemon/io/store/meta.h"
#include "daemon/records/restored.h"
#include "daemon/recovery/last_backup.h"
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

/* Commit as a version that has left no markers, and start this version. */
static void upgrade(struct hq *hq, struct store_txn *txn)
{
    assert_ok(meta_put_own(txn, META_FORMAT, 1));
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
}

static void test_corrected_counters_stay(void **state)
{
    struct hq *hq = *state;
    const uint32_t totals[] = { own_generation(hq), 0 };
    struct store_txn txn;

    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    put_as_before(&txn, totals[0], 1, "home", totals, 2);
    upgrade(hq, &txn);
    assert_counts(hq, 0, 1);
    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    assert_ok(store_put_meta_uint(&txn, "census_boot", hq->node->self->boot));
    upgrade(hq, &txn);
    assert_counts(hq, 0, 1);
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

static void put_invitation(struct store_txn *txn, uint8_t version)
{
    const uint8_t key[KEY_SIZE] = { version };
    const uint8_t hash[HASH_SIZE] = { version };
    uint8_t bytes[256];
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, version == 4 ? 14 : 16);
    mp_write_uint(&writer, version);
    mp_write_text(&writer, "fr");
    mp_write_text(&writer, "France");
    mp_write_text(&writer, "FR");
    mp_write_uint(&writer, 1800000000);
    mp_write_bool(&writer, false);
    mp_write_bin(&writer, key, KEY_SIZE);
    mp_write_bin(&writer, key, KEY_SIZE);
    mp_write_uint(&writer, 500);
    mp_write_uint(&writer, 900000);
    mp_write_bool(&writer, true);
    mp_write_bool(&writer, false);
    mp_write_text(&writer, "");
    mp_write_bool(&writer, true);
    if (version == 5) {
        mp_write_uint(&writer, 0);
        mp_write_bool(&writer, true);
    }
    assert_ok(store_put_invite(txn, hash, mp_writer_bytes(&writer)));
}

static void test_invitations(void **state)
{
    struct hq *hq = *state;
    struct store_txn txn;

    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    put_invitation(&txn, 4);
    put_invitation(&txn, 5);
    upgrade(hq, &txn);
    for (uint8_t version = 4; version <= 5; version++) {
        const uint8_t hash[HASH_SIZE] = { version };
        struct invitation invitation;
        struct slice value;

        assert_ok(store_get_invite(turn_read(hq->node), hash, &value));
        assert_ok(invitation_read(value, &invitation));
        assert_string_equal(invitation.name, "France");
        assert_int_equal(invitation.expires, 1800000000);
        assert_int_equal(invitation.records_max, 500);
        assert_true(invitation.approve && invitation.rekey && !invitation.is_group);
        assert_int_equal(invitation.guessed, version == 5);
    }
}

static void write_backup_record(struct mp_writer *writer, size_t count, uint64_t time_s)
{
    mp_write_array(writer, count);
    mp_write_uint(writer, time_s);
    mp_write_bin(writer, (uint8_t[KEY_SIZE]){ 9 }, KEY_SIZE);
    mp_write_uint(writer, 7);
    mp_write_bool(writer, true);
    if (count == 4)
        return;
    mp_write_text(writer, "age1key");
    mp_write_uint(writer, 1);
}

static void test_the_last_backup(void **state)
{
    static const char *const dead[] = { "last_backups", "attended_backup", "restored_from",
                                        "rolls_saved" };
    struct hq *hq = *state;
    uint8_t bytes[256];
    struct mp_writer writer;
    struct store_txn txn;
    struct slice value;

    mp_writer_init(&writer, bytes, sizeof bytes);
    write_backup_record(&writer, 4, 1704000000);
    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    assert_ok(store_put_meta(&txn, "last_backup", mp_writer_bytes(&writer)));
    upgrade(hq, &txn);
    assert_true(hq->node->last_backup->exists);
    assert_int_equal(hq->node->last_backup->facts.time_s, 1704000000);

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 2);
    write_backup_record(&writer, 6, 1704000001);
    write_backup_record(&writer, 6, 1704000002);
    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    for (size_t i = 0; i < COUNT_OF(dead); i++)
        assert_ok(store_put_meta(&txn, dead[i], mp_writer_bytes(&writer)));
    upgrade(hq, &txn);
    assert_int_equal(hq->node->last_backup->facts.time_s, 1704000002);
    assert_int_equal(hq->node->last_backup->facts.sign_key[0], 9);
    assert_string_equal(hq->node->last_backup->facts.key, "age1key");
    assert_ok(store_begin_read(hq->node->turn->store, &txn));
    for (size_t i = 0; i < COUNT_OF(dead); i++)
        assert_int_equal(store_get_meta(&txn, dead[i], &value), NOT_FOUND);
    store_abort(&txn);
}

/* The clock now says 2024, so a node that has worked in 2026 must doubt it. */
static void test_the_last_day_of_work_is_trusted(void **state)
{
    struct hq *hq = *state;
    struct store_txn txn;
    uint64_t trusted_s = 0;

    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    assert_ok(store_delete_meta(&txn, META_CLOCK_TRUSTED));
    assert_ok(store_put_meta_uint(&txn, META_LAPSE_DAY, 20500));
    upgrade(hq, &txn);
    assert_ok(store_get_meta_uint(turn_read(hq->node), META_CLOCK_TRUSTED, &trusted_s));
    assert_int_equal(trusted_s, 20500ull * 86400);
}

static void test_the_report_of_a_recovery_loses_its_ids(void **state)
{
    struct hq *hq = *state;
    uint8_t bytes[128];
    struct mp_writer writer;
    struct store_txn txn;
    struct slice stored;

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 3);
    mp_write_key_text(&writer, "ids", "a person's id");
    mp_write_key_uint(&writer, "time", 1704000000);
    mp_write_key_uint(&writer, "unsure", 1);
    assert_ok(store_begin_write(hq->node->turn->store, &txn));
    assert_ok(store_put_meta(&txn, META_RECOVERED, mp_writer_bytes(&writer)));
    upgrade(hq, &txn);
    assert_int_equal(restored_get(hq->node).went_back_s, 1704000000);
    assert_ok(store_get_meta(turn_read(hq->node), META_RECOVERED, &stored));
    assert_int_equal(mp_map_get(stored, "ids").size, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_every_generation_is_corrected, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_an_ordinary_start_reads_no_rows, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_corrected_counters_stay, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_invitations, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_the_last_backup, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_the_last_day_of_work_is_trusted, hq_new, hq_free),
        cmocka_unit_test_setup_teardown(test_the_report_of_a_recovery_loses_its_ids, hq_new,
                                        hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
