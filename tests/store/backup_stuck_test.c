/* SPDX-License-Identifier: MPL-2.0 */
/* backup_stuck_test.c - status tells of a backup whose disk hangs, and does not count it. */
#include "daemon/turn/backup.h"
#include "daemon/turn/jobs.h"
#include "tests/store/known_fixture.h"

static bool tells(struct hq *hq, const char *command, const char *part)
{
    const struct slice result = ask_ok(hq, command, NULL, NULL, NULL, NULL);

    return memmem(result.data, result.size, part, strlen(part)) != NULL;
}

static void test_a_backup_that_never_ends(void **state)
{
    struct hq *hq = *state;
    struct backup_job *job = calloc(1, sizeof *job);

    assert_non_null(job);
    job->began_ms = monotonic_ms;
    hq->node->jobs->backup = job;
    assert_false(tells(hq, "status", "a backup has been running"));
    job->began_ms -= 2 * 3600 * 1000;
    assert_true(tells(hq, "status", "a backup has been running"));
    assert_true(tells(hq, "doctor", "no local backup is recorded"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_backup_that_never_ends, hq_new, hq_free),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
