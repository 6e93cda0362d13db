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
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/output/terminal.h"
#include "client/session/list.h"

#define FOLLOW_WAIT_MS 10000
#define LATEST 20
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
        JSON_FOR_EACH (change, changes)
            if (held != NULL)
                list_add(held, change);
            else
                print_one(session_options(session), change);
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

/* Insert a change in time order, and keep the newest `limit`. */
static void keep_latest(json_t *rows, const json_t *change, size_t limit)
{
    const char *time = json_text(change, "time");
    json_t *row = json_pack("{ss,ss}", "status", "removed", "name", json_text(change, "id"));
    size_t at = json_array_size(rows);

    (void)json_object_update_existing(row, json_object_get(change, "fields"));
    (void)json_object_update(row, (json_t *)change);
    if (strcmp(json_text(json_array_get(rows, 0), "time"), time) > 0)
        at = 0;
    while (at > 0 && strcmp(json_text(json_array_get(rows, at - 1), "time"), time) > 0)
        at--;
    if (json_array_insert_new(rows, at, row) == 0 && json_array_size(rows) > limit)
        (void)json_array_remove(rows, 0);
}

/* As text, print the latest changes to members.  Other records have no time. */
static enum exit_code print_when_complete(struct session *session, json_t *args)
{
    static const struct table_column columns[] = { { "TIME", "time", NULL, 0, 0 },
                                                   { "CHAPTER", "chapter", NULL, 0, 0 },
                                                   { "STATUS", "status", NULL, 0, 0 },
                                                   { "NAME", "name", NULL, COLUMN_SHRINKS, 0 },
                                                   { "BY", "who", NULL, COLUMN_IF_USED, 1 } };
    const struct options *options = session_options(session);
    const size_t limit = (size_t)json_count(args, "limit");
    CLEANUP(list_done) struct list changes = { .session = session };
    const enum exit_code code = stream(session, args, false, &changes);
    json_auto_t *rows = json_array();
    const json_t *change;

    if (code != EXIT_OK)
        return code;
    change = list_next(&changes);
    if (changes.code == EXIT_OK)
        print_header(options);
    for (; change != NULL; change = list_next(&changes))
        if (options->form != OUTPUT_TEXT)
            print_one(options, change);
        else if (strcmp(json_text(change, "type"), "member") == 0)
            keep_latest(rows, change, limit != 0 ? limit : CONTROL_PAGE_ROWS_MAX);
    if (changes.code != EXIT_OK || options->form != OUTPUT_TEXT)
        return changes.code;
    report_notice(options,
                  "Recently changed members. For all details and ids, add -v. Add -n N "
                  "for more, or --chapter C for one chapter. To see what happened to one "
                  "member, run chapterctl members history ID.");
    return table_print_objects(options, columns, COUNT_OF(columns), rows);
}

COMMAND(log, "log", "", "[--member ID] [--chapter C] [--since T] [-n N] [-f]",
        "list recently changed members, or follow new changes", WORDS(0, 0),
        "Each member appears once, with the time of their latest shared change. To see\n"
        "every change of a member, with the former values, use members history.\n"
        "\n"
        "  --member ID  show only changes to this member\n"
        "  --chapter C  show only changes made by chapter C\n"
        "  --since T    start at a date (2026-01-31), at a time (2026-01-31T12:00:00Z)\n"
        "               or some time ago (24h)\n"
        "  -n N         show the newest N changes (at most 1000; default at a\n"
        "               terminal: 20). With -v or in a pipe, N is for each chapter.\n"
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
    json_t *args = arguments.args;
    const char *member = json_string_value(json_object_get(args, "member"));
    const bool follow = json_object_del(args, "follow") == 0;
    const bool since = json_object_get(args, "since") != NULL;
    const bool brief = !follow && member == NULL && options->form == OUTPUT_TEXT &&
                       terminal_width() != 0 && !options->verbose;

    if (member != NULL && !arguments_id(options, member))
        return EXIT_USAGE;
    if ((follow || brief) && json_object_get(args, "limit") == NULL && !since)
        (void)json_object_set_new(args, "limit", json_integer(brief ? LATEST : FOLLOW_NEWEST));
    if (json_object_get(args, "limit") != NULL && !(brief && since))
        (void)json_object_set_new(args, "newest", json_true());
    if (brief && !since)
        (void)json_object_set_new(args, "since", json_integer(0));
    if (brief || (!follow && options->form != OUTPUT_TEXT))
        return print_when_complete(session, args);
    print_header(options);
    if (follow)
        session_extend_timeout(session, FOLLOW_WAIT_MS / 1000.0);
    return stream(session, args, follow, NULL);
}
