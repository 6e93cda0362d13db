/* SPDX-License-Identifier: MPL-2.0 */
/* advice_test.c - Test which commands in a message get the socket, and where they end. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#include "chapterd/status.h"
#include "proto/base/advice.h"

static void expect(const char *text, const char *expected)
{
    char written[256];

    assert_int_equal(advice_write(written, sizeof written, text), strlen(expected));
    assert_string_equal(written, expected);
}

static void test_without_a_socket_nothing_changes(void **state)
{
    (void)state;
    assert_string_equal(advice_program(), "chapterctl");
    expect("run chapterctl status", "run chapterctl status");
}

static void test_commands_for_this_node(void **state)
{
    (void)state;
    advice_set_socket("/a b/s");
    assert_string_equal(advice_program(), "chapterctl -s '/a b/s'");
    advice_set_socket("S");
    expect("chapterctl status", "chapterctl -s S status");
    expect("Run chapterctl backup. Then (chapterctl -v log).",
           "Run chapterctl -s S backup. Then (chapterctl -s S -v log).");
    expect("To undo that one: chapterctl import undo 1",
           "To undo that one: chapterctl -s S import undo 1");
    expect("remedy=\"chapterctl explain hq\"", "remedy=\"chapterctl -s S explain hq\"");
    expect("dir=\"a\" remedy=\"run chapterctl log\"",
           "dir=\"a\" remedy=\"run chapterctl -s S log\"");
    expect("\"a\" or 5\" is wrong: chapterctl log",
           "\"a\" or 5\" is wrong: chapterctl -s S log");
    expect("Run chapterd-pg verify --repair", "Run chapterd-pg -s S verify --repair");
}

static void test_other_texts(void **state)
{
    static const char *const texts[] = {
        "",
        "chapterctl",
        "chapterctl help import",
        "chapterctl -s other status",
        "chapterctl --dir other status",
        "at hq: chapterctl invite fr",
        "At HQ: chapterctl invite fr",
        "run this at lyon: chapterctl status",
        "ask HQ to run chapterctl invite",
        "ask HQ to run: chapterctl invite",
        "the key that \"chapterctl keys backup\" printed",
        "use the chapterctl that came with this daemon",
        "enable --now chapterd-pg (if you want)",
        "/usr/bin/chapterctl status",
        "On the other node, run: chapterctl feeds import FILE",
        "cannot read chapterctl export.csv: No such file",
        "exported to old chapterctl export/list.csv",
        "row 2 has the status \"run chapterctl status soon\", which is unknown",
    };

    (void)state;
    advice_set_socket("S");
    for (size_t i = 0; i < COUNT_OF(texts); i++)
        expect(texts[i], texts[i]);
}

static bool yes(void)
{
    return true;
}

static void test_commands_for_hq_at_hq(void **state)
{
    (void)state;
    advice_set_socket("S");
    advice_set_hq_check(yes);
    expect("run this at HQ: chapterctl log", "run this at HQ: chapterctl -s S log");
    expect("at hq: chapterctl log", "at hq: chapterctl -s S log");
    expect("at fr: chapterctl log", "at fr: chapterctl log");
    advice_set_hq_check(NULL);
}

static void test_a_short_buffer(void **state)
{
    char written[13];

    (void)state;
    advice_set_socket("S");
    assert_int_equal(advice_write(written, sizeof written, "chapterctl log"),
                     strlen("chapterctl -s S log"));
    assert_string_equal(written, "chapterctl -");
}

static void test_where_a_command_ends(void **state)
{
    static const struct {
        const char *command, *rest;
    } cases[] = {
        { "chapterctl import a.csv", "" },
        { "chapterctl import a.csv", ". Then wait" },
        { "chapterctl backup", ", and" },
        { "chapterctl backup", ")." },
        { "chapterctl wait", "   (then try again)" },
        { "chapterctl -s 'it'\\''s (a). b' log", "." },
        { "chapterd init --hq --dir a", ", or" },
        { "chapterd join TOKEN --dir a", " with the token" },
        { "", "chapterd keeps it" },
        { "", "the rest" },
        { "", "chapterctl is old" },
    };
    char text[128];

    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        (void)snprintf(text, sizeof text, "%s%s", cases[i].command, cases[i].rest);
        assert_int_equal(advice_command_length(text), strlen(cases[i].command));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_without_a_socket_nothing_changes),
        cmocka_unit_test(test_commands_for_this_node),
        cmocka_unit_test(test_other_texts),
        cmocka_unit_test(test_commands_for_hq_at_hq),
        cmocka_unit_test(test_a_short_buffer),
        cmocka_unit_test(test_where_a_command_ends),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
