/* SPDX-License-Identifier: MPL-2.0 */
/* link_log_test.c - what the log says of other nodes in an hour: each fact once, no floods. */
#include "daemon/sync/link_log.h"
#include "proto/base/text_add.h"
#include "tests/store/known_fixture.h"

static FILE *said;
static int kept_stderr;

static void listen_begin(void)
{
    said = tmpfile();
    kept_stderr = dup(STDERR_FILENO);
    assert_non_null(said);
    assert_true(kept_stderr >= 0 && dup2(fileno(said), STDERR_FILENO) >= 0);
    log_set_level(LOG_NOTICE);
}

/* All that was logged since, without times. */
static const char *listen_end(void)
{
    static char text[65536];
    char line[4096];

    log_set_level(LOG_ERROR);
    assert_true(dup2(kept_stderr, STDERR_FILENO) >= 0);
    close(kept_stderr);
    rewind(said);
    text[0] = '\0';
    while (fgets(line, sizeof line, said) != NULL)
        text_add(text, sizeof text, "%s",
                 strstr(line, "event=") != NULL ? strstr(line, "event=") : line);
    assert_int_equal(fclose(said), 0);
    return text;
}

static size_t count_of(const char *text, const char *part)
{
    size_t count = 0;

    for (const char *at = text; (at = strstr(at, part)) != NULL; at++)
        count++;
    return count;
}

/* Advance both clocks, because a wall clock that stands still is logged as wrong. */
static void pass_time(int64_t ms)
{
    monotonic_ms += ms;
    wall_ms += ms;
}

/* As when its link came or went. */
static void set_up(struct hq *hq, const char *code, bool up, int64_t after_ms)
{
    const uint32_t peer = feeds_find_peer(hq->node, peer_of(hq, code, up)->code);

    pass_time(after_ms);
    hq->node->links->contacts[peer].changed_ms = monotonic_ms;
    hq->node->links->contacts[peer].reason = LINKS_SILENT;
    hq->node->links->changes++;
    turns(hq, 1);
}

static void test_each_fact_once(void **state)
{
    struct hq *hq = *state;
    const char *text;

    enrol(hq, "fr", CHAPTER_ENROLLED);
    listen_begin();
    set_up(hq, "fr", true, 2000);
    set_up(hq, "fr", false, 60000);
    for (int i = 0; i < 100; i++) {
        pass_time(10000);
        turns(hq, 1);
    }
    set_up(hq, "fr", true, 0);
    text = listen_end();
    assert_int_equal(count_of(text, "event=link_up peer=fr address=? dialled=no"), 2);
    assert_int_equal(count_of(text, "event=link_down peer=fr reason=silent up_seconds=60"), 1);
    assert_int_equal(count_of(text, "away_seconds=1000"), 1);
    assert_int_equal(count_of(text, "event=not_heard chapters=1 since=start codes=fr"), 1);
    assert_int_equal(count_of(text, "\n"), 4);
}

static void test_a_peer_that_flaps_is_summed_up(void **state)
{
    struct hq *hq = *state;
    const char *text;

    enrol(hq, "fr", CHAPTER_ENROLLED);
    listen_begin();
    for (int i = 0; i < 370; i++) { /* an hour and a bit */
        set_up(hq, "fr", true, 5000);
        set_up(hq, "fr", false, 5000);
    }
    text = listen_end();
    assert_int_equal(count_of(text, "event=link_down"), LINK_LOG_LOSSES_MAX);
    assert_int_equal(count_of(text, "event=link_unsteady peer=fr lost=4 "), 1);
    assert_true(count_of(text, "\n") <= 10);
    listen_begin();
    set_up(hq, "fr", true, 5000);
    for (int i = 0; i < 70; i++) {
        pass_time(10000);
        turns(hq, 1);
    }
    set_up(hq, "fr", false, 0);
    text = listen_end();
    assert_int_equal(count_of(text, "now=up"), 1); /* it has calmed down */
    assert_int_equal(count_of(text, "event=link_down"), 1);
    assert_int_equal(count_of(text, "\n"), 2);
}

static void test_who_does_not_answer(void **state)
{
    struct hq *hq = *state;
    struct link *link;
    const char *text;

    enrol(hq, "fr", CHAPTER_ENROLLED);
    (void)peer_of(hq, "fr", false);
    hq->node->link_log->absent_told = true;
    link = &hq->node->links->list[hq->node->links->count++];
    *link = (struct link){ .handle = 5000,
                           .dialled = true,
                           .peer = feeds_find_peer(hq->node, "fr"),
                           .since_ms = monotonic_ms,
                           .address = "127.0.0.1:7440" };
    listen_begin();
    for (int i = 0; i < 360; i++) {
        pass_time(10000);
        turns(hq, 1);
    }
    link->denied = true;
    for (int i = 0; i < 20; i++) {
        pass_time(10000);
        turns(hq, 1);
    }
    text = listen_end();
    assert_int_equal(count_of(text, "event=not_reached peer=fr address=127.0.0.1:7440 "), 1);
    assert_int_equal(count_of(text, "event=link_denied peer=fr"), 1);
    assert_int_equal(count_of(text, "\n"), 2);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, hq_new, hq_free)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_each_fact_once),
        TEST(test_a_peer_that_flaps_is_summed_up),
        TEST(test_who_does_not_answer),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
