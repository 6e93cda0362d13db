/* SPDX-License-Identifier: MPL-2.0 */
/* daily_purge_test.c - Check that a restart does not lose the daily purge of transfers. */
#include "daemon/erasure/purge.h"
#include "daemon/turn/meta.h"
#include "tests/store/node_fixture.h"

static void restart(struct hq *hq)
{
    node_close(&hq->node);
    hq_start(hq);
}

static void a_due_purge_outlasts_a_restart(void **state)
{
    struct hq *hq = *state;
    struct store_txn *txn = turn_write(hq->node);

    /* The last compaction was on an earlier day, and saw other transfers. */
    assert_ok(store_put_meta_uint(txn, META_PURGE_DAY, 1));
    assert_ok(store_put_meta_uint(txn, META_PURGED_TRANSFERS, 12345));
    assert_ok(purge_daily(hq->node, (int32_t)(wall_ms / 86400000)));
    turns(hq, 1);
    restart(hq);
    assert_true(purge_is_pending(hq->node));
    for (int i = 0; i < 100 && purge_is_pending(hq->node); i++) {
        monotonic_ms += 100;
        turns(hq, 1);
    }
    restart(hq);
    assert_false(purge_is_pending(hq->node));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_due_purge_outlasts_a_restart, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
