/* SPDX-License-Identifier: MPL-2.0 */
/* history_expiry_test.c - Check that expired history is deleted, and that nothing then goes
 * wrong silently. */
#include "tests/store/node_fixture.h"

#include "daemon/days/draft.h"
#include "daemon/gate/gate.h"
#include "daemon/members/authors.h"
#include "daemon/members/imports.h"
#include "daemon/own/batch.h"
#include "daemon/records/day_start.h"
#include "daemon/turn/turn.h"
#include "proto/members/tally.h"

#define DAY_S 86400

static const uint8_t ann[ID_SIZE] = { 1 };
static const char ann_text[] = "01000000-0000-0000-0000-000000000000";

static uint64_t now_s(void)
{
    return (uint64_t)wall_ms / 1000;
}

static void keep_days(struct hq *hq, unsigned days)
{
    hq->node->self->config.sets_history_days = true;
    hq->node->self->config.history_days = days;
}

static void pass_days(struct hq *hq, int days)
{
    for (int i = 0; i < days; i++) {
        monotonic_ms += DAY_S * 1000;
        wall_ms += DAY_S * 1000;
        turns(hq, 20);
    }
}

static size_t history_size(struct hq *hq)
{
    struct store_history_entry entry = { .number = 0 };
    size_t count = 0;

    while (store_next_history(turn_read(hq->node), entry.number, &entry) == OK)
        count++;
    return count;
}

/* Set Ann's name, or remove her if it is NULL. */
static void write_ann(struct hq *hq, struct import *import, const char *who, const char *name)
{
    struct write_op op = { .has_id = true, .remove = name == NULL, .source = FROM_HAND };
    struct write_result result;
    struct mp_writer writer;
    uint8_t bytes[64];

    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_map(&writer, 1);
    mp_write_key_text(&writer, "name", name != NULL ? name : "");
    op.fields = mp_writer_bytes(&writer);
    memcpy(op.id, ann, ID_SIZE);
    assert_ok(imports_apply(hq->node, import, &op, who, &result));
    assert_ok(result.status);
    if (import != NULL)
        assert_ok(imports_put(hq->node, import));
}

static struct reply restore_ann(struct hq *hq)
{
    return answer_to(hq, ask(hq, "members.restore", "id", ann_text, NULL, NULL));
}

static void test_all_older_history_goes(void **state)
{
    struct hq *hq = *state;
    struct slice author;
    uint64_t seq;

    put_many(hq, 3000, NULL);
    seq = batch_newest_seq(hq->node);
    assert_ok(authors_note(hq->node, 0, slice_of_text("Marie")));
    pass_days(hq, 5);
    write_ann(hq, NULL, "uid 0", "Ann");
    pass_days(hq, 1);
    assert_true(history_size(hq) > 3000);
    assert_true(authors_find(hq->node, turn_read(hq->node), seq, &author));
    keep_days(hq, 3);
    pass_days(hq, 1);
    assert_int_equal(history_size(hq), 1);
    assert_false(authors_find(hq->node, turn_read(hq->node), seq, &author));
}

static void test_a_wrong_time_neither_blocks_nor_hastens(void **state)
{
    struct hq *hq = *state;

    keep_days(hq, 3);
    pass_days(hq, 4);
    assert_ok(store_append_history(turn_write(hq->node), 1, slice_of_text("of 1970")));
    assert_ok(store_append_history(turn_write(hq->node), 2 * now_s(), slice_of_text("ahead")));
    write_ann(hq, NULL, "uid 0", "Ann");
    pass_days(hq, 2);
    assert_int_equal(history_size(hq), 3);
    pass_days(hq, 2);
    assert_int_equal(history_size(hq), 0);
}

static void test_an_import_is_never_undone_in_part(void **state)
{
    struct hq *hq = *state;
    struct import import;

    keep_days(hq, 3);
    assert_ok(imports_begin(hq->node, "uid 0", slice_of_text("list.csv"), 0, &import));
    write_ann(hq, &import, "uid 0", "Ann");
    pass_days(hq, 2);
    write_ann(hq, &import, "uid 0", "Anne");
    assert_int_equal(length_of(ask_ok(hq, "import.list", NULL, NULL, NULL, NULL), "imports"),
                     1);
    pass_days(hq, 2);
    assert_int_equal(history_size(hq), 2); /* the second change and its mark */
    keep_days(hq, HISTORY_DAYS);
    assert_int_equal(length_of(ask_ok(hq, "import.list", NULL, NULL, NULL, NULL), "imports"),
                     0);
    assert_refused(
        answer_to(hq, ask_raw(hq, "import.undo", slice_of_text("\x81\xa6import\x01"))),
        NOT_FOUND, "history_days");
}

/* A node that fetches a removal back after a restore has no history entry for it. */
static void test_an_outdated_version_is_not_restored(void **state)
{
    struct hq *hq = *state;
    const struct slice nil = slice_of_text("\xc0");
    struct write_op tombstone = { .source = FROM_ERASURE, .has_id = true, .remove = true };
    struct write_result result;
    struct slice found;

    write_ann(hq, NULL, "uid 0", "Ann");
    write_ann(hq, NULL, "uid 0", NULL);
    assert_int_equal(restore_ann(hq).code, OK);
    write_ann(hq, NULL, "uid 0", "Anne");
    memcpy(tombstone.id, ann, ID_SIZE);
    assert_ok(gate_apply(hq->node, &tombstone, "", &result));
    assert_refused(restore_ann(hq), NOT_FOUND, "no recent removal");

    found = element_of(ask_ok(hq, "members.removed", NULL, NULL, NULL, NULL), "members", 0);
    assert_true(slice_equal(mp_map_get(found, "removed"), nil));
    assert_true(slice_is_text(mp_map_get(found, "restorable"), "\xc2"));
    found = element_of(ask_ok(hq, "members.history", "id", ann_text, NULL, NULL), "changes", 0);
    assert_true(slice_is_text(mp_map_get(found, "gap"), "\xc3"));
}

static struct tally count(struct hq *hq, int32_t date)
{
    char name[META_NAME_SIZE];
    struct tally_record record;
    struct slice draft;

    assert_ok(draft_make(hq->node, date, 0, UINT64_MAX, false));
    assert_ok(store_get_meta(turn_read(hq->node), day_start_draft_name(date, name), &draft));
    assert_ok(tally_record_read(draft, &record));
    return record.tally;
}

static void test_a_late_count_still_says_that_it_is_late(void **state)
{
    struct hq *hq = *state;
    const int32_t date = (int32_t)(now_s() / DAY_S) + 1;
    char writer[DRAFT_WRITER_SIZE];
    uint64_t edited_s;

    keep_days(hq, 1);
    pass_days(hq, 2);
    write_ann(hq, NULL, "uid 0", "Ann");
    edited_s = now_s();
    pass_days(hq, 1);
    write_ann(hq, NULL, draft_writer(date, writer), "Anne"); /* a lapse is no edit */
    pass_days(hq, 2);
    assert_int_equal(history_size(hq), 0);
    assert_int_equal(count(hq, date).at, edited_s);
}

#define WITH_HQ(test) cmocka_unit_test_setup_teardown(test, hq_new, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_HQ(test_all_older_history_goes),
        WITH_HQ(test_a_wrong_time_neither_blocks_nor_hastens),
        WITH_HQ(test_an_import_is_never_undone_in_part),
        WITH_HQ(test_an_outdated_version_is_not_restored),
        WITH_HQ(test_a_late_count_still_says_that_it_is_late),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
