/* SPDX-License-Identifier: MPL-2.0 */
/* log.c - Implement `log`, which prints past changes and, with -f, follows new ones.
 *
 * A cut-off CSV or JSON log would look complete.  Without -f, these forms are therefore printed
 * only after the last page has arrived. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/time.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "client/session/list.h"

#define FOLLOW_WAIT_MS 10000
#define FOLLOW_NEWEST 10
#define TIME_WIDTH 20 /* some changes, such as roster entries, have no time */

static void put_field(FILE *stream, const char *name, const json_t *value)
{
    char *text = json_format(value);
    const char *quote = text != NULL && strchr(text, ' ') != NULL ? "\"" : "";

    fprintf(stream, " %s=%s%s%s", name, quote, text == NULL ? "" : text, quote);
    free(text);
}

static void print_change(const json_t *change)
{
    char first[TIME_TEXT_SIZE + 2];
    char *line = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&line, &size);
    const char *name;
    json_t *value;

    if (stream == NULL)
        return;
    fprintf(stream, "%-8s %8lld  %s %s %s", json_text(change, "chapter"),
            json_count(change, "seq"), json_text(change, "op"), json_text(change, "type"),
            json_text(change, "id"));
    if (json_object_get(change, "who") != NULL)
        fprintf(stream, " (by %s)", json_text(change, "who"));
    if (json_flag(change, "received"))
        fputs(" (time received)", stream);
    if (json_object_get(change, "name") != NULL)
        put_field(stream, "name", json_object_get(change, "name"));
    json_object_foreach(json_object_get(change, "fields"), name, value)
        put_field(stream, name, value);
    (void)snprintf(first, sizeof first, "%-*s  ", TIME_WIDTH, json_text(change, "time"));
    if (fclose(stream) == 0)
        print_wrapped(first, line);
    free(line);
}

static void print_change_csv(const json_t *change)
{
    static const char *const columns[] = { "chapter", "epoch", "seq",  "op",
                                           "type",    "id",    "time", "fields" };

    for (size_t i = 0; i < COUNT_OF(columns); i++) {
        char *text = json_format(json_object_get(change, columns[i]));

        if (i > 0)
            fputc(',', stdout);
        table_print_csv_field(stdout, text == NULL ? "" : text);
        free(text);
    }
    fputc('\n', stdout);
}

static void print_header(const struct options *options)
{
    if (options->form == OUTPUT_CSV)
        puts("chapter,epoch,seq,op,type,id,time,fields");
}

static void print_one(const struct options *options, const json_t *change)
{
    if (options->form == OUTPUT_JSON)
        print_json(stdout, change);
    else if (options->form == OUTPUT_CSV)
        print_change_csv(change);
    else
        print_change(change);
}

/* Add page after page to `held`, or print them if it is NULL.  Stop when nothing is left,
 * unless -f was given. */
static enum exit_code stream(struct session *session, json_t *args, bool follow,
                             struct list *held)
{
    for (;;) {
        json_auto_t *page = NULL;
        const enum exit_code code = session_request(session, "log", args, &page);
        const json_t *changes = json_object_get(page, "changes");

        if (code != EXIT_OK)
            return code;
        for (size_t i = 0; i < json_array_size(changes); i++)
            if (held != NULL)
                list_add(held, json_array_get(changes, i));
            else
                print_one(session_options(session), json_array_get(changes, i));
        if (held != NULL && held->code != EXIT_OK)
            return held->code;
        (void)fflush(stdout);
        if (ferror(stdout) != 0 || (!follow && !json_flag(page, "more")))
            return EXIT_OK;
        (void)json_object_set(args, "after", json_object_get(page, "after"));
        (void)json_object_del(args, "newest");
        (void)json_object_set_new(args, "limit", json_integer(CONTROL_PAGE_ROWS_MAX));
        if (follow)
            (void)json_object_set_new(args, "wait_ms", json_integer(FOLLOW_WAIT_MS));
    }
}

static enum exit_code print_when_complete(struct session *session, json_t *args)
{
    CLEANUP(list_done) struct list changes = { .session = session };
    const enum exit_code code = stream(session, args, false, &changes);
    const json_t *change;

    if (code != EXIT_OK)
        return code;
    change = list_next(&changes);
    if (changes.code == EXIT_OK)
        print_header(session_options(session));
    for (; change != NULL; change = list_next(&changes))
        print_one(session_options(session), change);
    return changes.code;
}

COMMAND(log, "log", "", "[--member ID] [--chapter C] [--since T] [-n N] [-f]",
        "show the history of changes", WORDS(0, 0),
        "  --member ID  show only changes to this member\n"
        "  --chapter C  show only changes made by chapter C\n"
        "  --since T    start at a date (2026-01-31), at a time (2026-01-31T12:00:00Z)\n"
        "               or some time ago (24h)\n"
        "  -n N         show the newest N changes of each chapter (at most 1000)\n"
        "  -f           show the newest 10 changes of each chapter, then keep showing\n"
        "               new changes as they arrive\n"
        "\n"
        "Example:\n"
        "  chapterctl log --chapter fr --since 7d\n",
        RULES({ "--member", "member", ARGUMENT_TEXT },
              { "--chapter", "chapter", ARGUMENT_CODE }, { "--since", "since", ARGUMENT_TIME },
              { "-n", "limit", ARGUMENT_COUNT }, { "--limit", "limit", ARGUMENT_COUNT },
              { "-f", "follow", ARGUMENT_FLAG }, { "--follow", "follow", ARGUMENT_FLAG }));

static enum exit_code run_log(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const char *member;
    json_t *args;
    bool follow;

    args = arguments.args;
    member = json_string_value(json_object_get(args, "member"));
    if (member != NULL && !arguments_id(options, member))
        return EXIT_USAGE;
    follow = json_object_get(args, "follow") != NULL;
    (void)json_object_del(args, "follow");
    if (follow && json_object_get(args, "limit") == NULL &&
        json_object_get(args, "since") == NULL)
        (void)json_object_set_new(args, "limit", json_integer(FOLLOW_NEWEST));
    if (json_object_get(args, "limit") != NULL)
        (void)json_object_set_new(args, "newest", json_true());
    if (!follow && options->form != OUTPUT_TEXT)
        return print_when_complete(session, args);
    print_header(options);
    if (follow)
        session_extend_timeout(session, FOLLOW_WAIT_MS / 1000.0);
    return stream(session, args, follow, NULL);
}
