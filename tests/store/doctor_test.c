/* SPDX-License-Identifier: MPL-2.0 */
/* doctor_test.c - what doctor finds where a test cannot wait for it to happen: a reader that
 * stays, another version, a clock that was never set.  Real processes: tests/e2e. */
#include "daemon/sync/reach_probe.h"
#include "tests/store/known_fixture.h"

#include <lmdb.h>
#include <signal.h>
#include <sys/wait.h>

static bool tells(struct hq *hq, const char *part)
{
    const struct slice result = ask_ok(hq, "doctor", NULL, NULL, NULL, NULL);

    return memmem(result.data, result.size, part, strlen(part)) != NULL;
}

static void test_all_well(void **state)
{
    struct hq *hq = *state;

    (void)healthy(hq);
    assert_true(tells(hq, "show no problem with this clock"));
    assert_true(tells(hq, "only the daemon's user can access"));
    assert_true(tells(hq, "no other program is holding"));
    assert_true(tells(hq, "0 with the same version, 1 with an older one"));
}

static void test_a_clock_that_was_never_set(void **state)
{
    struct hq *hq = *state;

    (void)healthy(hq);
    wall_ms = 0;
    assert_true(tells(hq, "never set"));
    assert_true(tells(hq, "timedatectl"));
}

static void test_a_newer_version(void **state)
{
    struct hq *hq = *state;

    (void)healthy(hq);
    (void)peer_of(hq, "fr", true);
    hq->node->links->contacts[feeds_find_peer(hq->node, "lu")].software = 0x7f0203;
    assert_false(tells(hq, "other nodes run version")); /* one alone may claim anything */
    hq->node->links->contacts[feeds_find_peer(hq->node, "fr")].software = 0x7f0304;
    assert_true(tells(hq, "other nodes run version 127.2.3, but this node still runs"));
    assert_true(tells(hq, "install chapterd 127.2.3 on this machine"));
}

/* Who does not say that it knows the question is not asked. */
static void test_nobody_who_could_try(void **state)
{
    struct hq *hq = *state;

    (void)healthy(hq);
    assert_true(tells(hq, "needs no open port"));
    memcpy(hq->node->self->listen, "127.0.0.1:7440", sizeof "127.0.0.1:7440");
    assert_true(tells(hq, "no peer has tested"));
    assert_int_equal(hq->node->reach_probe->asked_ms, 0);
}

/* A program of its own: opens the store, and keeps a transaction. */
static void read_for_ever(const char *dir)
{
    char path[256];
    MDB_env *env;
    MDB_txn *txn;
    int code;

    (void)snprintf(path, sizeof path, "%s/db", dir);
    if ((code = mdb_env_create(&env)) != 0 ||
        (code = mdb_env_open(env, path, MDB_RDONLY, 0600)) != 0 ||
        (code = mdb_txn_begin(env, NULL, MDB_RDONLY, &txn)) != 0 ||
        write(STDOUT_FILENO, "", 1) != 1) {
        fprintf(stderr, "reading %s: %s\n", path, mdb_strerror(code));
        _exit(1);
    }
    for (;;)
        pause();
}

/* It was there before the daemon; later ones are kept out (io/store/map.c). */
static void test_a_reader_that_stays(void **state)
{
    struct hq *hq = *state;
    char remedy[64];
    int pipes[2];
    char byte;
    pid_t child;

    node_close(&hq->node);
    assert_int_equal(pipe(pipes), 0);
    if ((child = fork()) == 0) {
        (void)dup2(pipes[1], STDOUT_FILENO);
        (void)execl("/proc/self/exe", "doctor", hq->place->dir, (char *)NULL);
        _exit(1);
    }
    close(pipes[1]);
    assert_int_equal(read(pipes[0], &byte, 1), 1);
    hq_start(hq);
    enrol(hq, "fr", CHAPTER_ENROLLED);
    (void)snprintf(remedy, sizeof remedy, "sudo kill %d", (int)child);
    assert_true(tells(hq, remedy));
    assert_int_equal(kill(child, SIGTERM), 0);
    assert_int_equal(waitpid(child, NULL, 0), child);
    assert_true(tells(hq, "no other program is holding"));
    close(pipes[0]);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, hq_new, hq_free)

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        TEST(test_all_well), TEST(test_a_clock_that_was_never_set), TEST(test_a_newer_version),
        TEST(test_nobody_who_could_try), TEST(test_a_reader_that_stays)
    };

    if (argc == 2)
        read_for_ever(argv[1]);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
