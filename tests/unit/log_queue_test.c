/* SPDX-License-Identifier: MPL-2.0 */
/* log_queue_test.c - every line of a log is either written whole or counted, whatever happens
 * to standard error.  The cases build on each other, because a process has only one queue. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/log_queue.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

static int kept_stderr;

static size_t gap_line(uint64_t count, char out[LOG_LINE_SIZE])
{
    return (size_t)snprintf(out, LOG_LINE_SIZE, "gap %llu\n", (unsigned long long)count);
}

static void put(const char *line)
{
    log_queue_put(line, strlen(line));
}

static void expect(FILE *file, const char *expected)
{
    char line[64];

    assert_non_null(fgets(line, sizeof line, file));
    assert_string_equal(line, expected);
}

/* In a child, queue a line behind a full pipe and then call `end`, which does not return.  The
 * reader waits for the child to say that it is about to end.  Returns the wait status. */
static int end_behind_a_full_pipe(void (*end)(void))
{
    static char bytes[LOG_LINE_SIZE];
    int log[2];
    int told[2];
    int status;
    pid_t child;
    FILE *reader;

    assert_true(pipe(log) == 0 && pipe(told) == 0 && fcntl(log[1], F_SETFL, O_NONBLOCK) == 0);
    memset(bytes, '\n', sizeof bytes);
    while (write(log[1], bytes, sizeof bytes) > 0)
        ;
    assert_int_equal(fflush(NULL), 0);
    child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        (void)setrlimit(RLIMIT_CORE, &(struct rlimit){ 0, 0 });
        (void)dup2(log[1], STDERR_FILENO);
        log_queue_start(gap_line);
        put("last words\n");
        close(told[1]);
        end();
    }
    close(log[1]);
    close(told[1]);
    assert_non_null(reader = fdopen(log[0], "r"));
    assert_int_equal(read(told[0], bytes, 1), 0);
    (void)poll(NULL, 0, 20); /* a child that does not wait for its log is gone by then */
    while (fgets(bytes, sizeof bytes, reader) != NULL && bytes[0] == '\n')
        ;
    assert_string_equal(bytes, "last words\n");
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(fclose(reader) == 0 && close(told[0]) == 0);
    return status;
}

static void exit_normally(void)
{
    exit(0);
}

static void test_the_last_lines(void **state)
{
    const int status = end_behind_a_full_pipe(abort);

    (void)state;
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
    assert_int_equal(end_behind_a_full_pipe(exit_normally), 0);
}

static void test_a_file_that_fills_up(void **state)
{
    FILE *file = tmpfile();
    struct rlimit before;

    (void)state;
    assert_non_null(file);
    assert_true(dup2(fileno(file), STDERR_FILENO) >= 0);
    assert_true(signal(SIGXFSZ, SIG_IGN) != SIG_ERR && getrlimit(RLIMIT_FSIZE, &before) == 0);
    log_queue_start(gap_line);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 6, before.rlim_max }), 0);
    put("one\n");
    put("two\n");
    put("three\n");
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){ 7, before.rlim_max }), 0);
    put("no room for the count\n");
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
    put("four\n");
    assert_int_equal(log_queue_dropped(), 3);
    assert_int_equal(fseek(file, 0, SEEK_SET), 0);
    expect(file, "one\n");
    expect(file, "tw\n");
    expect(file, "gap 3\n");
    expect(file, "four\n");
    assert_int_equal(fclose(file), 0);
}

static void test_a_full_pipe_that_does_not_block(void **state)
{
    const uint64_t before = log_queue_dropped();
    static const char too_long[LOG_LINE_SIZE + 1] = { [LOG_LINE_SIZE] = '\n' };
    unsigned filled = 0;
    unsigned lines = 0;
    char line[64];
    int ends[2];
    FILE *reader;

    (void)state;
    assert_true(pipe(ends) == 0 && dup2(ends[1], STDERR_FILENO) >= 0);
    assert_int_equal(fcntl(ends[1], F_SETFL, O_NONBLOCK), 0);
    while (write(ends[1], "filler\n", 7) == 7)
        filled++;
    log_queue_start(gap_line);
    while (log_queue_dropped() < before + 3) {
        (void)snprintf(line, sizeof line, "line %020u\n", lines++);
        put(line);
    }
    assert_non_null(reader = fdopen(ends[0], "r"));
    for (unsigned i = 0; i < filled; i++)
        expect(reader, "filler\n");
    for (unsigned i = 0; i < lines - 3; i++) {
        (void)snprintf(line, sizeof line, "line %020u\n", i);
        expect(reader, line);
    }
    expect(reader, "gap 3\n");
    put("again\n");
    expect(reader, "again\n");
    log_queue_put(too_long, sizeof too_long);
    expect(reader, "gap 1\n");
    assert_int_equal(fclose(reader), 0);
    put("nobody reads this\n");
    while (log_queue_dropped() != before + 5)
        log_queue_flush();
    close(ends[1]);
}

static int restore_stderr(void **state)
{
    (void)state;
    return dup2(kept_stderr, STDERR_FILENO) < 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_last_lines),
        cmocka_unit_test_teardown(test_a_file_that_fills_up, restore_stderr),
        cmocka_unit_test_teardown(test_a_full_pipe_that_does_not_block, restore_stderr),
    };

    kept_stderr = dup(STDERR_FILENO);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
