/* SPDX-License-Identifier: MPL-2.0 */
/* http_test.c - whom the front serves, and that its process has no files. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <iconv.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/base/confine.h"
#include "client/base/temporary.h"
#include "client/http/http.h"
#include "tests/skips.h"

static void listens_to_this_machine(void **state)
{
    static const struct {
        const char *host;
        bool loopback;
    } rows[] = {
        { "127.0.0.1", true }, { "127.1.2.3", true },    { "::1", true },
        { "localhost", true }, { "0.0.0.0", false },     { "::", false },
        { "", false },         { "192.0.2.1", false },   { "128.0.0.1", false },
        { "*", false },        { "2001:db8::1", false }, { "::ffff:127.0.0.1", false }
    };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        assert_int_equal(http_is_loopback(rows[i].host), rows[i].loopback);
}

static void knows_its_own_name(void **state)
{
    static const struct {
        const char *host;
        bool local;
    } rows[] = { { "127.0.0.1:7449", true },
                 { "127.0.0.1", true },
                 { "localhost:80", true },
                 { "LocalHost", true },
                 { "[::1]:7449", true },
                 { "[::1]", true },
                 { "evil.example", false },
                 { "localhost.evil.example:80", false },
                 { "127.0.0.1.evil", false },
                 { "", false },
                 { "[", false },
                 { "[::2]", false },
                 { "192.0.2.1:80", false },
                 { "::1", false } };

    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        assert_int_equal(http_host_is_local(rows[i].host), rows[i].local);
}

static bool is_denied(const char *path)
{
    return open(path, O_RDONLY | O_CLOEXEC) < 0 && errno == EACCES;
}

/* In a process of its own: what is taken does not come back. */
static void in_a_process(bool (*confine)(void), bool (*is_right)(void))
{
    const pid_t child = fork();
    int ended = 0;

    if (child == 0) {
        if (!confine())
            _exit(2);
        _exit(is_right() ? 0 : 1);
    }
    assert_int_equal(waitpid(child, &ended, 0), child);
    assert_true(WIFEXITED(ended));
    if (WEXITSTATUS(ended) == 2)
        SKIP("this kernel lacks Landlock or seccomp");
    assert_int_equal(WEXITSTATUS(ended), 0);
}

static bool has_no_file(void)
{
    int fd;

    return is_denied("/etc/passwd") && temporary_open(&fd) != OK;
}

static void opens_no_file(void **state)
{
    (void)state;
    in_a_process(confine_files, has_no_file);
}

static bool has_working_files(void)
{
    int fd;

    return is_denied("/etc/passwd") && temporary_open(&fd) == OK &&
           iconv_open("UTF-8", "WINDOWS-1250") != (iconv_t)-1;
}

static void opens_working_files(void **state)
{
    (void)state;
    in_a_process(confine_to_working_files, has_working_files);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(listens_to_this_machine),
                                        cmocka_unit_test(knows_its_own_name),
                                        cmocka_unit_test(opens_no_file),
                                        cmocka_unit_test(opens_working_files) };

    return skips_exit_code(cmocka_run_group_tests(tests, NULL, NULL));
}
