/* SPDX-License-Identifier: MPL-2.0 */
/* explain.c - Implement `explain`, which says why a chapter's data is out of date and what to
 * do. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/time.h"
#include "client/commands/command.h"
#include "client/commands/status/explain.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/output/terminal.h"
#include "proto/base/words.h"
#include "proto/trouble.h"

#define LINES_AROUND 10 /* lines of output besides the table of connections */

static const struct table_column path_columns[] = {
    { "HEARD FROM", "chapter", "a node through which this node gets news of the chapter", 0,
      0 },
    { "LINK", "link",
      "which side opened the connection (outgoing: this node; incoming: the other node); "
      "direct means that it is the chapter's own node",
      0, 0 },
    { "STATE", "state",
      "up, silent (an expected message is overdue), connecting, denied or down", 0, 0 },
    { "FOR", "since_seconds", "how long the connection has been in this state", COLUMN_RIGHT,
      5 },
    { "SEEN", "last_seen_seconds", "time since the node's last message", COLUMN_RIGHT, 6 },
    { "HAS", "seq", "sequence number of the chapter's newest change that the node says it has",
      COLUMN_RIGHT, 8 },
    { "NEWS", "news", "marks the node that delivered the latest news of the chapter", 0, 9 },
    { "ADDRESS", "address",
      "the address that this node connects to, or that the other node connects from", 0, 7 }
};

static const struct table_column csv_columns[] = {
    { "", "chapter", NULL, 0, 0 },       { "", "state", NULL, 0, 0 },
    { "", "cause", NULL, 0, 0 },         { "", "epoch", NULL, 0, 0 },
    { "", "seq", NULL, 0, 0 },           { "", "time", NULL, 0, 0 },
    { "", "heard_seconds", NULL, 0, 0 }, { "", "text", NULL, 0, 0 },
    { "", "remedy", NULL, 0, 0 }
};

static const struct {
    const char *word;
    const char *meaning;
} causes[] = {
#define CAUSE_ROW(name, word, meaning) { word, meaning },
    CAUSE_TABLE(CAUSE_ROW)
#undef CAUSE_ROW
};

static const char *link_name(const json_t *path)
{
    const bool direct = json_flag(path, "direct");

    if (strcmp(json_text(path, "state"), "down") == 0)
        return direct ? "direct, lost" : "lost";
    if (json_flag(path, "dialled"))
        return direct ? "direct, outgoing" : "outgoing";
    return direct ? "direct, incoming" : "incoming";
}

static enum cell_color path_color(const char *state)
{
    return strcmp(state, "up") == 0                                     ? CELL_GOOD
           : strcmp(state, "denied") == 0 || strcmp(state, "down") == 0 ? CELL_BAD
                                                                        : CELL_WARNING;
}

static void add_path(struct table *table, const json_t *path)
{
    char span[SPAN_TEXT_SIZE];

    table_row_of(table, path);
    table_cell(table, "link", link_name(path));
    table_color(table, "state", path_color(json_text(path, "state")));
    if (json_is_integer(json_object_get(path, "since_seconds"))) {
        time_format_span(json_count(path, "since_seconds"), span);
        table_cell(table, "since_seconds", span);
    }
    if (json_is_integer(json_object_get(path, "last_seen_seconds"))) {
        time_format_span(json_count(path, "last_seen_seconds"), span);
        table_cell(table, "last_seen_seconds", span);
    }
    if (json_flag(path, "newest"))
        table_cell(table, "news", "newest");
}

/* Return whether a connection is unremarkable.  On a small screen, those are only counted. */
static bool is_calm(const json_t *path)
{
    return strcmp(json_text(path, "state"), "up") == 0 && !json_flag(path, "direct") &&
           !json_flag(path, "newest");
}

static enum exit_code print_paths(const struct options *options, const json_t *paths)
{
    CLEANUP(table_free)
    struct table *table = table_new(options, path_columns, COUNT_OF(path_columns));
    const size_t height = terminal_height();
    const bool brief =
        !options->verbose && height != 0 && json_array_size(paths) + LINES_AROUND > height;
    size_t unlisted = 0;
    enum exit_code code;

    if (json_array_size(paths) == 0) {
        puts("this node has no connection to the chapter, or to any node that could relay its "
             "changes");
        return EXIT_OK;
    }
    JSON_FOR_EACH (path, paths) {
        if (brief && is_calm(path))
            unlisted++;
        else
            add_path(table, path);
    }
    if ((code = table_print(table)) == EXIT_OK && options->verbose)
        table_explain(table);
    if (unlisted > 0)
        printf("%s%zu working %s (-v lists %s)\n",
               unlisted == json_array_size(paths) ? "" : "and ", unlisted,
               words_plural(unlisted, "connection", "connections"),
               words_plural(unlisted, "it", "them"));
    return code;
}

static void print_head(const json_t *result)
{
    const json_t *head = json_object_get(result, "head");
    char age[SPAN_TEXT_SIZE];

    if (json_count(head, "seq") == 0) {
        puts("newest change here: none");
        return;
    }
    if (json_flag(result, "own")) {
        print_line("newest change: %lld, signed here", json_count(head, "seq"));
        return;
    }
    if (!json_is_integer(json_object_get(result, "heard_seconds"))) {
        print_line("newest change here: %lld, last contact unknown", json_count(head, "seq"));
        return;
    }
    time_format_span(json_count(result, "heard_seconds"), age);
    print_line("newest change here: %lld, last heard from %s ago (%s)", json_count(head, "seq"),
               age, json_text(head, "time"));
}

static void print_causes(void)
{
    puts("\ncauses:");
    for (size_t i = 0; i < COUNT_OF(causes); i++) {
        char first[32];

        (void)snprintf(first, sizeof first, "  %-12s ", causes[i].word);
        print_wrapped(first, causes[i].meaning);
    }
}

/* Return whether the problem affects more than this one feed.  If so, the daemon's text
 * describes the effect and the connection problem gives the reason. */
static bool is_general(const json_t *result)
{
    const char *cause = json_text(result, "cause");

    return strcmp(cause, "alone") == 0 || strcmp(cause, "hq-away") == 0;
}

/* If a connection problem is the cause, replace the daemon's general text and remedy with
 * specific ones. */
static void word_trouble(json_t *result)
{
    const json_t *trouble = json_object_get(result, "trouble");
    const struct trouble_place place = {
        .peer = json_text(trouble, "chapter"),
        .address = json_text(trouble, "address"),
        .at = json_text(trouble, "at"),
        .second = json_flag(trouble, "second"),
    };
    const enum trouble kind = trouble_of_word(json_text(trouble, "kind"));
    char text[TROUBLE_TEXT_SIZE];
    char remedy[TROUBLE_TEXT_SIZE];
    char span[SPAN_TEXT_SIZE];
    json_t *whole;

    if (!json_is_object(trouble) || kind == TROUBLE_NONE || place.second)
        return;
    trouble_explain(kind, &place, text, remedy);
    if (is_general(result)) {
        whole = json_sprintf("%s. %s is unreachable: %s", json_text(result, "text"), place.peer,
                             text);
    } else {
        time_format_span(json_count(result, "heard_seconds") != 0
                             ? json_count(result, "heard_seconds")
                             : json_count(trouble, "seconds"),
                         span);
        whole = json_sprintf("%s has been unreachable for %s: %s. This node has its data up to "
                             "change %lld",
                             place.peer, span, text,
                             json_count(json_object_get(result, "head"), "seq"));
    }
    (void)json_object_set_new(result, "text", whole);
    json_set_text(result, "remedy", remedy);
}

void explain_print(const json_t *result)
{
    const char *cause = json_text(result, "cause_detail");
    const char *remedy = json_text(result, "remedy");
    const bool is_dissolved = json_flag(result, "dissolved");

    if (strcmp(cause, "alone") == 0 && !json_flag(result, "own"))
        cause = "unreachable";
    print_line("%s, %s: %s", json_text(result, "chapter"), json_text(result, "name"),
               is_dissolved                 ? "dissolved"
               : strcmp(cause, "none") == 0 ? json_text(result, "state")
                                            : cause);
    if (!is_dissolved)
        print_head(result);
    fputc('\n', stdout);
    print_advice("why:  ", "%s", json_text(result, "text"));
    if (remedy[0] != '\0')
        print_advice("next: ", "%s", remedy);
}

enum exit_code explain_request(struct session *session, json_t *args, json_t **out_result)
{
    const enum exit_code code = session_request(session, "explain", args, out_result);

    if (code == EXIT_OK)
        word_trouble(*out_result);
    return code;
}

/* Print one CSV row.  The connections appear only in text and JSON output. */
static enum exit_code print_row(const struct options *options, json_t *result)
{
    json_t *rows = json_pack("[O]", result);
    enum exit_code code;

    (void)json_object_update_missing(result, json_object_get(result, "head"));
    code = table_print_objects(options, csv_columns, COUNT_OF(csv_columns), rows);
    json_decref(rows);
    return code;
}

COMMAND(explain, "explain", "", "CHAPTER",
        "explain why this node's copy of a chapter is out of date", COMMAND_READS, WORDS(1, 1),
        "Says why this node's copy of a chapter's data is out of date, and what to do\n"
        "about it. CHAPTER is the code of any chapter, including this one, or hq.\n"
        "\n"
        "  -v  explain the columns and list all possible causes\n"
        "\n"
        "Example:\n"
        "  chapterctl explain fr\n");

static enum exit_code run_explain(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    if (!arguments_code(options, arguments.words[0]))
        return EXIT_USAGE;
    json_set_text(arguments.args, "chapter", arguments.words[0]);
    if ((code = explain_request(session, arguments.args, &result)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (options->form == OUTPUT_CSV)
        code = print_row(options, result);
    else {
        explain_print(result);
        fputc('\n', stdout);
        if ((code = print_paths(options, json_object_get(result, "path"))) == EXIT_OK &&
            options->verbose)
            print_causes();
    }
    return code;
}
