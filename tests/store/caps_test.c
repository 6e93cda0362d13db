/* SPDX-License-Identifier: MPL-2.0 */
/* caps_test.c - Test that a fixed limit loses nothing, where real daemons reach it slowly. */
#include "tests/store/node_fixture.h"

#include "daemon/gate/uncertain.h"
#include "daemon/hq/token_use.h"
#include "daemon/members/tiers_narrow.h"
#include "daemon/own/tiers.h"
#include "daemon/records/retained.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"

/* Version 1.8.0 stored 36 numbers, and a list without a zero stood for all fields. */
static void test_earlier_notes_of_edited_fields(void **state)
{
    static const char key[] = META_UNCERTAIN "00000000-0000-0000-0000-000000000000";
    static const uint8_t id[ID_SIZE];
    struct node *node = ((struct hq *)*state)->node;

    assert_non_null(turn_write(node));
    for (uint64_t used = 35; used <= 36; used++) {
        uint8_t bytes[64];
        struct mp_writer writer;
        struct uncertain note;
        struct slice stored;

        mp_writer_init(&writer, bytes, sizeof bytes);
        mp_write_array(&writer, 36);
        for (uint64_t i = 1; i <= 36; i++)
            mp_write_uint(&writer, i <= used ? i : 0);
        assert_ok(store_put_meta(&node->turn->txn, key, mp_writer_bytes(&writer)));
        assert_true(uncertain_get(node, id, &note));
        assert_int_equal(note.lost, 3);
        assert_int_equal(uncertain_is_settled(&note, slice_of_text("mail")), used == 36);
        assert_ok(uncertain_put(node, id, note));
        assert_ok(store_get_meta(&node->turn->txn, key, &stored));
        assert_true(used == 36 || slice_equal(stored, mp_writer_bytes(&writer)));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_earlier_notes_of_edited_fields, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
