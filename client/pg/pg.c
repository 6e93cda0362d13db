/* SPDX-License-Identifier: MPL-2.0 */
/* pg.c - Record and print errors, write the log, and read the clock. */
#include "client/pg/pg.h"

#include <stdarg.h>
#include <time.h>

#include "client/output/print.h"

/* Join the lines of a libpq message, some of which are indented. */
static void make_one_line(char *text)
{
    size_t size = 0;

    for (const char *at = text; *at != '\0'; at++)
        if (*at != '\n' && *at != '\t')
            text[size++] = *at;
        else if (*at == '\n' && at[1] != '\0')
            text[size++] = ' ';
    text[size] = '\0';
}

bool pg_fail(struct pg *pg, enum failure failure, const char *remedy, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(pg->error, sizeof pg->error, format, arguments);
    va_end(arguments);
    make_one_line(pg->error);
    (void)snprintf(pg->remedy, sizeof pg->remedy, "%s", remedy);
    pg->failure = failure;
    return false;
}

bool pg_no_memory(struct pg *pg)
{
    return pg_fail(pg, FAILURE_OTHER, "", "out of memory");
}

enum exit_code pg_report(const struct pg *pg)
{
    json_auto_t *object = json_pack("{s:s, s:s}", "error", pg->error, "remedy", pg->remedy);

    (void)fflush(stdout);
    flockfile(stderr);
    if (pg->options.form == OUTPUT_JSON && object != NULL) {
        print_json(stderr, object);
    } else {
        print_wrapped_error("chapterd-pg: ", pg->error);
        if (pg->remedy[0] != '\0')
            print_wrapped_error("  try: ", pg->remedy);
    }
    funlockfile(stderr);
    return pg->failure == FAILURE_NODE_AWAY ? EXIT_UNREACHABLE : EXIT_FAILED;
}

void pg_log(const struct pg *pg, const char *format, ...)
{
    json_auto_t *object = NULL;
    char text[2 * PG_TEXT_SIZE];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    flockfile(stderr); /* activity.c logs from its own thread */
    if (pg->options.form == OUTPUT_JSON &&
        (object = json_pack("{s:s}", "notice", text)) != NULL)
        print_json(stderr, object);
    else
        print_wrapped_error("", text);
    funlockfile(stderr);
}

void pg_pause_ms(int64_t ms)
{
    const struct timespec pause = { (time_t)(ms / 1000), (long)(ms % 1000 * 1000000) };

    if (ms > 0)
        (void)nanosleep(&pause, NULL);
}
