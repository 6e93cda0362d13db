/* SPDX-License-Identifier: MPL-2.0 */
/* work_test.c - Test that an edit's work does not grow with the members, and that the figures
 * which follow the edits equal a recount. */
#include "tests/store/work_fixture.h"

#include "daemon/control/history/history_index.h"
#include "daemon/control/search/search_index.h"
#include "daemon/gate/member_index.h"
#include "daemon/gate/trail.h"
#include "daemon/members/imports.h"
#include "daemon/members/lapse.h"
#include "daemon/own/batch.h"
#include "daemon/own/fields.h"
#include "daemon/own/history.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/persons.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/pending_work.h"

static unsigned draw(unsigned limit)
{
    static uint64_t state = 1;

    state = state * 6364136223846793005u + 1442695040888963407u;
    return (unsigned)(state >> 33) % limit;
}

/* --- work per edit ------------------------------------------------------------------------ */

static uint64_t ask_for(struct hq *hq, const char *command, unsigned member, const char *name)
{
    const struct write_op op = op_on(member);
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];
    char id[UUID_TEXT_SIZE];

    uuid_format(op.id, id);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, name == NULL ? 1 : 2);
    mp_write_text(&writer, "ids");
    mp_write_array(&writer, 1);
    mp_write_text(&writer, id);
    if (name != NULL)
        mp_write_key_text(&writer, "name", name);
    return ask_raw(hq, command, mp_writer_bytes(&writer));
}

/* Return true if the renewal was recognized as a retry. */
static bool renew(struct hq *hq, unsigned member)
{
    const struct reply reply = answer_to(hq, ask_for(hq, "members.renew", member, NULL));

    assert_int_equal(reply.code, OK);
    return mp_map_get(element_of(reply.result, "results", 0), "repeated").data[0] == 0xc3;
}

static void tag(struct hq *hq, unsigned member)
{
    const struct reply reply = answer_to(hq, ask_for(hq, "members.tag", member, "board"));

    assert_int_equal(uint_of(reply.result, "changed"), 1);
}

static struct reply save(struct hq *hq, unsigned member)
{
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 2);
    mp_write_key_text(&writer, "by", "external_id");
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 2);
    write_numbered(&writer, "external_id", member);
    mp_write_key_text(&writer, "name", "Somebody");
    return answer_to(hq, ask_raw(hq, "members.save", mp_writer_bytes(&writer)));
}

/* Member 0 leaves as in version 0.2, where only the history told of the member's details. */
static void transfer(struct hq *hq, unsigned member)
{
    const struct trail_stop there = { .chapter = "fr", .member = { 1 } };
    struct write_op op = op_on(member);
    struct write_result result;

    op.remove = true;
    op.source = member != 0 ? FROM_TRANSFER : FROM_UNDO;
    assert_ok(gate_apply(hq->node, &op, HISTORY_BY_TRANSFER, &result));
    assert_ok(result.status);
    if (member == 0)
        assert_ok(store_delete_meta(&hq->node->turn->txn, META_GONE_READ));
    assert_ok(trail_put(hq->node, RECORD_DEPARTURE, op.id, &there));
    turns(hq, 1);
}

/* The first edit of each kind may build an index. */
static void check_reads(struct hq *hq, unsigned round, const char *kind)
{
    settle(hq);
    (void)ask_ok(hq, "status", NULL, NULL, NULL, NULL);
    if (round > 0 && work.reads > READS_MAX)
        fail_msg("%s took %zu reads", kind, work.reads);
    work.reads = 0;
}

static void test_edits_read_little(void **state)
{
    struct hq *hq = *state;
    unsigned late = 100;

    put_all(hq);
    assert_int_equal(hq->node->lapse->foreseen, MEMBERS);
    transfer(hq, 0);
    for (unsigned round = 0; round < 3; round++) {
        put_member(hq, 10 + round, 1, 400, true);
        turns(hq, 1);
        assert_true(round == 0 || hq->node->pending_work->custody_known);
        check_reads(hq, round, "an edit");
        remove_member(hq, 20 + round, "test");
        check_reads(hq, round, "a removal");
        assert_false(renew(hq, 30 + round));
        check_reads(hq, round, "a renewal");
        while (op_on(++late).id[0] < 0xc0) /* a scan would find this member late */
            continue;
        tag(hq, late);
        check_reads(hq, round, "a tag");
        assert_int_equal(save(hq, MEMBERS + round).code, OK);
        check_reads(hq, round, "a new member");
        monotonic_ms += SEARCH_INDEX_IDLE_MS;
        wall_ms += SEARCH_INDEX_IDLE_MS;
        check_reads(hq, round, "an idle hour");
    }
    assert_int_equal(hq->node->lapse->foreseen, MEMBERS - 10);
}

static void test_the_history_index_follows(void **state)
{
    struct hq *hq = *state;

    for (unsigned i = 0; i < 10; i++)
        put_member(hq, i, 0, 2, true);
    transfer(hq, 0);
    assert_refused(save(hq, 0), REFUSED, "transferred");
    transfer(hq, 1);
    assert_refused(save(hq, 1), REFUSED, "transferred");
    /* The second request indexes the first one's entry, whose number is then used again. */
    (void)ask_for(hq, "members.renew", 2, NULL);
    (void)ask_for(hq, "members.renew", 3, NULL);
    drop_next_turn(hq);
    settle(hq);
    put_member(hq, 4, 0, 2 + 366, true);
    assert_true(renew(hq, 4));
    assert_false(renew(hq, 2));
    assert_true(renew(hq, 2));
    restart(hq);
    settle(hq);
    tag(hq, 2); /* as the first write after a start */
    assert_true(renew(hq, 2));
    assert_refused(save(hq, 1), REFUSED, "transferred");
    monotonic_ms += 1000 * (DATE_SECONDS - 5);
    wall_ms += 1000 * (DATE_SECONDS - 5);
    assert_false(renew(hq, 2));
}

static void test_lookups_equal_a_scan(void **state)
{
    struct search_table table = { .count = 0 };

    (void)state;
    for (int step = 0; step < 5000; step++) {
        const struct traits traits = { { draw(500), draw(50), draw(3) } };
        const struct write_op gone = op_on(draw(600));
        const struct write_op added = op_on(draw(600));
        struct search_entry *entry = calloc(1, sizeof *entry);

        assert_non_null(entry);
        memcpy(entry->id, added.id, ID_SIZE);
        assert_true(search_table_put(&table, entry, &traits));
        search_table_remove(&table, gone.id);
        for (enum trait trait = 0; trait < TRAIT_COUNT; trait++) {
            const uint64_t key = traits.keys[trait];
            uint32_t at = SEARCH_NO_PLACE;
            size_t left = 0;

            for (size_t i = 0; i < table.count; i++)
                left += key != 0 && table.traits[i].keys[trait] == key;
            while ((at = search_table_find(&table, trait, key, at)) != SEARCH_NO_PLACE)
                assert_true(left-- > 0 && at < table.count &&
                            table.traits[at].keys[trait] == key);
            assert_int_equal(left, 0);
        }
    }
    search_table_done(&table);
}

/* --- lapses ------------------------------------------------------------------------------- */

static struct lapse_figures assert_recounted(struct hq *hq, int32_t date)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    CLEANUP(store_cursor_close) struct store_cursor cursor = { 0 };
    const struct lapse_figures followed = lapse_survey_figures(hq->node->lapse_survey, date);
    const struct lapse_rule rule = { date, year_of(hq->node) };
    struct lapse_figures figures = { .active = 0 };
    struct change row;
    int32_t expires;

    assert_ok(store_begin_read(hq->node->turn->store, &txn));
    assert_ok(store_cursor_open(&txn, feeds_own(hq->node)->stored.tier[0].generation,
                                TIERS_BOTH, 0, &cursor));
    while (store_cursor_next(&cursor, &row) == OK)
        if (lapse_survey_expiry(&txn, &row, &expires)) {
            figures.active++;
            figures.of[lapse_rule_judge(rule, expires)]++;
        }
    assert_int_not_equal(figures.of[LAPSE_DUE], 0);
    assert_memory_equal(&followed, &figures, sizeof figures);
    return figures;
}

static void move_expiry(struct hq *hq, const char *tier)
{
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_text(&writer, "fields");
    mp_write_map(&writer, 1);
    mp_write_key_text(&writer, "expires", tier);
    assert_int_equal(answer_to(hq, ask_raw(hq, "tiers.set", mp_writer_bytes(&writer))).code,
                     OK);
}

static void edit_dates(struct hq *hq, int count)
{
    static const int days_left[] = { -9, -3, -3, 1, 2, 2, 2, 400 };

    for (int i = 0; i < count; i++) {
        const unsigned member = draw(300);
        const int days = days_left[draw(8)];

        put_member(hq, member, 0, days, draw(8) != 0);
    }
    remove_member(hq, draw(300), "test");
}

static void test_lapse_figures_equal_a_recount(void **state)
{
    static const char *const tiers[] = { "federation", "hq", "chapter" };
    struct hq *hq = *state;

    edit_dates(hq, 600);
    for (int round = 0; round < 9; round++) {
        if (round % 3 == 0) {
            move_expiry(hq, tiers[round / 3]);
            settle(hq);
        } else if (round % 3 == 1) {
            restart(hq);
        } else {
            put_member(hq, 0, 0, 400, true);
            turns(hq, 1);
            put_member(hq, 0, 0, -3, true); /* in the tier "chapter", this makes no row */
            drop_next_turn(hq);
        }
        for (int i = 0; i < 15; i++) { /* also while the survey reads */
            monotonic_ms += 1000;
            edit_dates(hq, 5);
            turns(hq, 1);
        }
        settle(hq);
        const struct lapse_figures today = assert_recounted(hq, clock_wall_day());
        const struct lapse_figures ahead = assert_recounted(hq, hq->node->lapse->foreseen_date);

        assert_int_equal(hq->node->lapse->foreseen, ahead.of[LAPSE_DUE] - today.of[LAPSE_DUE]);
    }
}

/* --- persons ------------------------------------------------------------------------------ */

static uint64_t persons(struct hq *hq)
{
    settle(hq);
    return uint_of(ask_ok(hq, "counts", NULL, NULL, NULL, NULL), "persons");
}

static void test_persons_wait_and_are_written_in_order(void **state)
{
    struct hq *hq = *state;

    hq->node->self->config.rows_per_slice = SMALL_SLICE;
    for (unsigned batch = 0; batch < MEMBERS / 100; batch++) {
        for (unsigned i = 100 * batch; i < 100 * (batch + 1); i++)
            put_member(hq, i, 1 + i, 2, true);
        turns(hq, 3);
        monotonic_ms += 100;
        if (batch == 1)
            memset(&work, 0, sizeof work);
    }
    assert_int_equal(work.of_persons, 0);
    assert_int_equal(persons(hq), MEMBERS);
    assert_in_range(work.jumps, 1, 10);
    work.of_persons = 0;
    for (unsigned i = 0; i < 100; i++)
        put_member(hq, i, 1 + i, 400, true);
    settle(hq);
    assert_int_equal(work.of_persons, 0);
}

enum { PEOPLE = 1600, NOT_COUNTED = PEOPLE };

static void edit_person(struct hq *hq, unsigned addresses[PEOPLE], unsigned member)
{
    const unsigned choice = draw(8);
    const unsigned address = choice == 2 ? 0 : draw(PEOPLE);

    if (choice == 0)
        remove_member(hq, member, "test");
    else
        put_member(hq, member, address, 400, choice != 1);
    addresses[member] = choice <= 1 ? NOT_COUNTED : address;
}

static void test_persons_equal_a_recount(void **state)
{
    struct hq *hq = *state;
    unsigned addresses[PEOPLE];

    restart(hq);
    for (int round = 0; round < 8; round++) {
        bool seen[PEOPLE] = { false };
        bool interrupt = round < 6;
        uint64_t expected = 0;

        for (unsigned i = 0; i < PEOPLE; i++)
            edit_person(hq, addresses, i);
        turns(hq, 2);
        assert_non_null(hq->node->persons->rebuild);
        for (int in_phase = 0; hq->node->persons->due;) {
            if (interrupt && (int)hq->node->persons->phase == 2 - round % 3 &&
                ++in_phase == 5) {
                (round < 3 ? restart : drop_next_turn)(hq);
                interrupt = false;
            }
            for (int i = 0; i < 6; i++)
                edit_person(hq, addresses, draw(PEOPLE));
            turns(hq, 1);
        }
        assert_false(interrupt);
        for (unsigned i = 0; i < PEOPLE; i++)
            if (addresses[i] != NOT_COUNTED) {
                expected += addresses[i] == 0 || !seen[addresses[i]];
                seen[addresses[i]] = true;
            }
        assert_int_equal(persons(hq), expected);
    }
    for (unsigned i = 0; i < PEOPLE; i++)
        remove_member(hq, i, "test");
    assert_int_equal(persons(hq), 0);
}

/* An erasure may compact the store at any moment, and leaves no tombstone to read later. */
static void test_a_rebuild_keeps_no_removed_hash(void **state)
{
    struct hq *hq = *state;
    unsigned removed = 0;

    put_all(hq);
    restart(hq);
    assert_non_null(turn_write(hq->node));
    assert_ok(persons_mark(hq->node, hq->node->feeds->own, 1));
    while (hq->node->persons->due) {
        CLEANUP(store_abort) struct store_txn txn = { 0 };

        remove_member(hq, removed++, "test");
        turns(hq, 1);
        assert_ok(store_begin_read(hq->node->turn->store, &txn));
        for (unsigned i = 0; i < removed; i++) {
            struct store_membership membership = { .origin = "hq" };
            const struct write_op op = op_on(i);
            MDB_val key = { PERSON_HASH_SIZE, membership.hash };
            MDB_val value;
            char address[32];
            bool hashed;

            memcpy(membership.id, op.id, ID_SIZE);
            assert_ok(store_get_membership(&txn, &membership, &hashed));
            assert_false(hashed);
            (void)snprintf(address, sizeof address, "m%u@x.org", 1 + i);
            assert_true(persons_email_hash(slice_of_text(address), membership.hash));
            assert_int_equal(
                mdb_get(txn.handle, txn.store->tables[TABLE_PERSONS], &key, &value),
                MDB_NOTFOUND);
        }
    }
    assert_int_equal(persons(hq), MEMBERS - removed);
}

/* --- removed members ---------------------------------------------------------------------- */

static void test_later_pages_of_removed_members_read_little(void **state)
{
    struct hq *hq = *state;
    char cursor[24] = "99999999";
    struct slice next;
    size_t listed = 0;

    put_all(hq);
    for (unsigned i = 0; i < MEMBERS; i++) {
        put_member(hq, i, 0, 9, true); /* an older version, which must not be listed */
        remove_member(hq, i, "test");
    }
    settle(hq);
    while (listed < MEMBERS) {
        struct mp_writer writer;
        struct mp_reader reader;
        uint8_t bytes[FIELDS_SIZE];

        mp_writer_init(&writer, bytes, sizeof bytes);
        mp_write_map(&writer, 2);
        mp_write_key_text(&writer, "cursor", cursor);
        mp_write_key_uint(&writer, "limit", 10);
        fake_clear();
        work.reads = 0;
        const struct slice page =
            answer_to(hq, ask_raw(hq, "members.removed", mp_writer_bytes(&writer))).result;

        assert_true(listed == 0 || work.reads < READS_MAX);
        mp_reader_init(&reader, mp_map_get(page, "members"));
        for (size_t left = mp_read_array(&reader, SIZE_MAX); left > 0; left--, listed++)
            assert_true(mp_map_get_text(mp_read_raw(&reader, SIZE_MAX), "who", &next));
        assert_true(mp_map_get_text(page, "cursor", &next));
        assert_true(slice_copy_text(next, cursor, sizeof cursor));
    }
}

/* --- small questions ---------------------------------------------------------------------- */

enum question { HISTORY, REMOVED, FINISHED, LOG, LIKE, QUESTIONS };
static const char *const commands[QUESTIONS] = { "members.history", "members.removed",
                                                 "transfers.finished", "log", "members.list" };

static uint64_t ask_about(struct hq *hq, enum question question, unsigned member)
{
    struct mp_writer writer;
    uint8_t bytes[FIELDS_SIZE];
    char text[UUID_TEXT_SIZE];

    uuid_format(op_on(member).id, text);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, question != REMOVED && question != FINISHED);
    if (question == HISTORY || question == LOG)
        mp_write_key_text(&writer, question == LOG ? "member" : "id", text);
    if (question == LIKE) {
        mp_write_text(&writer, "like");
        mp_write_map(&writer, 1);
        mp_write_text(&writer, member % 2 == 0 ? "email" : "external_id");
        mp_write_array(&writer, 1);
        (void)snprintf(text, sizeof text, "m%u@x.org", member);
        mp_write_text(&writer, text);
    }
    return ask_raw(hq, commands[question], mp_writer_bytes(&writer));
}

/* Set one field of consecutive members in an import. */
static void import_field(struct hq *hq, unsigned first, unsigned count, const char *field)
{
    const uint64_t number =
        uint_of(ask_ok(hq, "import.begin", "file", "a.csv", NULL, NULL), "import");
    struct import import;

    assert_ok(imports_get(turn_write(hq->node), number, &import));
    for (unsigned member = first; member < first + count; member++) {
        struct write_op op = op_on(member);
        struct write_result result;
        struct mp_writer writer;
        uint8_t bytes[FIELDS_SIZE];

        mp_writer_init(&writer, bytes, sizeof bytes);
        mp_write_map(&writer, 2);
        write_numbered(&writer, field, member + draw(3));
        mp_write_key_text(&writer, "name", "Somebody");
        op.fields = mp_writer_bytes(&writer);
        assert_ok(imports_apply(hq->node, &import, &op, import.who, &result));
    }
}

static void test_questions_read_little(void **state)
{
    struct hq *hq = *state;
    size_t scans = 0;

    import_field(hq, 0, MEMBERS, "city");
    import_field(hq, 0, MEMBERS, "custom");
    for (unsigned member = 0; member < 6; member += 2) {
        put_member(hq, member + 1, 1, 2, true);
        remove_member(hq, member, "test");
        settle(hq);
        for (enum question question = 0; question < QUESTIONS; question++) {
            work.reads = 0;
            assert_int_equal(answer_to(hq, ask_about(hq, question, member)).code, OK);
            if (work.reads > READS_MAX && member > 0) {
                print_error("%s took %zu reads\n", commands[question], work.reads);
                scans++;
            }
        }
    }
    assert_int_equal(scans, 0);
}

/* Ask a second time with the notes and the sketches put aside. */
static void compare_with_scan(struct hq *hq, enum question question, unsigned member)
{
    const struct slice quick = answer_to(hq, ask_about(hq, question, member)).result;
    const struct history_index notes = *hq->node->history_index;
    const struct member_index sketches = *hq->node->member_index;

    memset(hq->node->history_index, 0, sizeof notes);
    memset(hq->node->member_index, 0, sizeof sketches);
    if (!slice_equal(quick, answer_to(hq, ask_about(hq, question, member)).result))
        fail_msg("%s differs for member %u", commands[question], member);
    history_index_done(hq->node->history_index);
    member_index_done(hq->node->member_index);
    *hq->node->history_index = notes;
    *hq->node->member_index = sketches;
}

static void test_questions_equal_a_scan(void **state)
{
    enum { FEW = 150 };
    static const char *const fields[] = { "custom", "email", "external_id", "hobby" };
    struct hq *hq = *state;

    import_field(hq, 0, 2 * FEW, "email");
    for (unsigned step = 0, member = 1; step < 200; step++) {
        struct slice values[TIERS_ALL];
        char id[UUID_TEXT_SIZE];
        const unsigned action = draw(16);

        member = draw(2) == 0 ? member : 1 + draw(FEW);
        uuid_format(op_on(member).id, id);
        const bool present = typed_records_get_member(hq->node, op_on(member).id, values);

        if (action < 6) {
            const unsigned first = member - draw(2);

            import_field(hq, first, 2, fields[draw(4)]);
        } else if (action == 6)
            (void)answer_to(hq, ask(hq, "members.erase", "id", id, NULL, NULL));
        else if (!present)
            (void)answer_to(hq, ask(hq, "members.restore", "id", id, NULL, NULL));
        else if (action == 7)
            transfer(hq, member);
        else if (action < 12)
            remove_member(hq, member, "test");
        else
            put_member(hq, member, member, 400, draw(2) == 0);
        if (draw(12) == 0) { /* the questions see changes that are never committed */
            for (enum question question = 0; question < QUESTIONS; question++)
                (void)ask_about(hq, question, member);
            drop_next_turn(hq);
        }
        settle(hq);
        for (enum question question = 0; question < QUESTIONS; question++)
            compare_with_scan(hq, question, draw(4) == 0 ? draw(FEW) : member);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_edits_read_little),
        TEST(test_the_history_index_follows),
        cmocka_unit_test(test_lookups_equal_a_scan),
        TEST(test_lapse_figures_equal_a_recount),
        TEST(test_persons_wait_and_are_written_in_order),
        TEST(test_persons_equal_a_recount),
        TEST(test_a_rebuild_keeps_no_removed_hash),
        TEST(test_later_pages_of_removed_members_read_little),
        TEST(test_questions_read_little),
        TEST(test_questions_equal_a_scan),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
