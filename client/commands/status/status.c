/* SPDX-License-Identifier: MPL-2.0 */
/* status.c - Implement `status`, which prints a verdict, the problems and the chapters.
 *
 * Problems with a feed or a peer are printed, but do not change the exit code. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/time.h"
#include "client/commands/command.h"
#include "client/commands/status/alarm.h"
#include "client/commands/status/explain.h"
#include "client/commands/status/held_line.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/table.h"
#include "client/output/terminal.h"
#include "proto/base/text_add.h"
#include "proto/base/words.h"

#define FINGERPRINT_SIZE 16 /* characters of a hash that people compare */
#define SCREEN_LINES 24     /* if the output is not a terminal */
#define ALARM_LINES 5       /* of a usual alarm with its remedy */
#define LINES_BELOW 8       /* the table's heading, the footer and the prompt */

static const struct table_column chapter_columns[] = {
    { "CHAPTER", "chapter", NULL, 0, 0 },
    { "NAME", "name", NULL, COLUMN_SHRINKS, 4 },
    { "STATE", "state", NULL, 0, 0 },
    { "MEMBERS", "members", NULL, COLUMN_RIGHT, 3 },
    { "LAST HEARD", "head_time", NULL, COLUMN_RIGHT, 2 },
    { "SOURCE", "source", NULL, COLUMN_IF_USED, 1 },
};

static const struct table_column feed_columns[] = {
    { "FEED", "chapter", NULL, 0, 0 },
    { "EPOCH", "epoch", NULL, COLUMN_RIGHT, 0 },
    { "SEQ", "seq", NULL, COLUMN_RIGHT, 0 },
    { "HQ SEQ", "hq_seq", NULL, COLUMN_RIGHT, 3 },
    { "BEHIND", "behind_changes", NULL, COLUMN_RIGHT, 1 },
    { "FETCHED", "fetched_bytes", NULL, COLUMN_RIGHT, 4 },
    { "REFUSED", "refused", NULL, COLUMN_RIGHT, 5 },
    { "DIGEST", "digest", NULL, COLUMN_SHRINKS, 2 },
};

static const struct table_column peer_columns[] = {
    { "PEER", "chapter", NULL, 0, 0 },
    { "STATE", "state", NULL, 0, 0 },
    { "STORED", "stored", NULL, COLUMN_RIGHT, 2 },
    { "SEEN", "last_seen_seconds", NULL, COLUMN_RIGHT, 1 },
    { "VERSION", "version", NULL, 0, 3 },
    { "ADDRESS", "address", NULL, COLUMN_SHRINKS, 4 },
};

static const struct table_column csv_columns[] = { { "", "chapter", NULL, 0, 0 },
                                                   { "", "name", NULL, 0, 0 },
                                                   { "", "state", NULL, 0, 0 },
                                                   { "", "members", NULL, 0, 0 },
                                                   { "", "seq", NULL, 0, 0 },
                                                   { "", "behind_changes", NULL, 0, 0 },
                                                   { "", "behind_seconds", NULL, 0, 0 },
                                                   { "", "head_time", NULL, 0, 0 },
                                                   { "", "hold_reason", NULL, 0, 0 },
                                                   { "", "epoch", NULL, COLUMN_VERBOSE, 0 },
                                                   { "", "digest", NULL, COLUMN_VERBOSE, 0 },
                                                   { "", "hq_seq", NULL, COLUMN_VERBOSE, 0 },
                                                   { "", "fetched_bytes", NULL, COLUMN_VERBOSE,
                                                     0 },
                                                   { "", "refused", NULL, COLUMN_VERBOSE, 0 } };

/* --- chapters ----------------------------------------------------------------------------- */

/* The order of the rows. */
enum rank { RANK_HELD, RANK_LATE, RANK_WELL, RANK_ENDED, RANK_COUNT };

/* Return the one word that says the most about a chapter. */
static const char *state_of(const json_t *feed)
{
    if (json_text(feed, "dissolved")[0] != '\0')
        return "dissolved";
    if (json_text(feed, "hold_reason")[0] != '\0')
        return json_text(feed, "hold_reason");
    if (json_flag(feed, "arriving") || json_count(feed, "behind_changes") != 0)
        return "behind";
    return json_text(feed, "silent_since")[0] != '\0' ? "unreachable"
                                                      : json_text(feed, "state");
}

static bool has_stale_list(const json_t *feed)
{
    const json_t *source = json_object_get(feed, "source");

    return source != NULL && strcmp(json_text(source, "state"), "fresh") != 0;
}

static enum rank rank_of(const json_t *feed)
{
    if (strcmp(json_text(feed, "state"), "revoked") == 0)
        return RANK_ENDED;
    if (json_text(feed, "hold_reason")[0] != '\0')
        return RANK_HELD;
    return strcmp(state_of(feed), "current") != 0 || has_stale_list(feed) ? RANK_LATE
                                                                          : RANK_WELL;
}

static size_t count_unwell(const json_t *feeds)
{
    size_t count = 0;

    JSON_FOR_EACH (feed, feeds)
        count += rank_of(feed) < RANK_WELL;
    return count;
}

static void cell_members(struct table *table, const json_t *feed)
{
    const json_t *active = json_object_get(feed, "active");
    const json_int_t members = json_count(feed, "members");
    const bool left_out = json_text(feed, "left_out")[0] != '\0';
    char text[80];

    if (active != NULL && json_integer_value(active) != members)
        (void)snprintf(text, sizeof text, "%lld (%lld active%s)", members,
                       json_integer_value(active), left_out ? ", not in total" : "");
    else
        (void)snprintf(text, sizeof text, "%lld%s", members,
                       left_out && members != 0 ? " (not in total)" : "");
    table_cell(table, "members", text);
}

static void cell_source(struct table *table, const json_t *feed)
{
    const json_t *source = json_object_get(feed, "source");
    char age[SPAN_TEXT_SIZE];
    char text[80];

    if (source == NULL)
        return;
    time_format_span(json_count(source, "age_seconds"), age);
    if (json_is_integer(json_object_get(source, "age_seconds")))
        (void)snprintf(text, sizeof text, "%s, read %s ago", json_text(source, "state"), age);
    else
        (void)snprintf(text, sizeof text, "%s, never read", json_text(source, "state"));
    table_cell(table, "source", text);
    table_color(table, "source", has_stale_list(feed) ? CELL_WARNING : CELL_GOOD);
}

static void add_chapter(struct table *table, const json_t *feed)
{
    static const enum cell_color colors[RANK_COUNT] = { CELL_BAD, CELL_WARNING, CELL_GOOD,
                                                        CELL_PLAIN };
    char age[SPAN_TEXT_SIZE];

    table_row_of(table, feed);
    cell_members(table, feed);
    cell_source(table, feed);
    table_cell(table, "state", state_of(feed));
    table_color(table, "state", colors[rank_of(feed)]);
    time_format_age(json_text(feed, "head_time"), age);
    table_cell(table, "head_time", rank_of(feed) == RANK_ENDED ? "" : age);
}

/* Print the first `count` chapters.  Of the silent ones, the longest silent comes first. */
static enum exit_code print_chapters(const struct options *options, const json_t *feeds,
                                     size_t count)
{
    CLEANUP(table_free)
    struct table *table =
        table_new_for(options, chapter_columns, COUNT_OF(chapter_columns), feeds);
    json_auto_t *sorted = json_sorted(feeds, "silent_since", "chapter");
    const size_t unwell = count_unwell(feeds);
    size_t left[RANK_COUNT] = { 0 };
    size_t shown = 0;

    for (enum rank rank = 0; rank < RANK_COUNT; rank++)
        for (size_t i = 0; i < json_array_size(sorted); i++) {
            if (rank_of(json_array_get(sorted, i)) != rank)
                continue;
            if (shown++ < count)
                add_chapter(table, json_array_get(sorted, i));
            else
                left[rank]++;
        }
    fputc('\n', stdout);
    const enum exit_code code = count == 0 ? EXIT_OK : table_print(table);

    if (count < unwell)
        printf("Not listed: %zu out of date, %zu current. Use -v to list all.\n",
               unwell - count, left[RANK_WELL]);
    else if (count < shown)
        printf("%zu %s%s current. Use -v to list all.\n", left[RANK_WELL],
               count == 0 ? "" : "other ",
               words_plural(left[RANK_WELL], "node is", "nodes are"));
    return code;
}

/* Print feeds or peers for -v. */
static enum exit_code print_details(const struct options *options,
                                    const struct table_column *columns, size_t count,
                                    const json_t *rows)
{
    CLEANUP(table_free) struct table *table = table_new(options, columns, count);
    char digest[FINGERPRINT_SIZE + 1];
    char span[SPAN_TEXT_SIZE];

    JSON_FOR_EACH (row, rows) {
        table_row_of(table, row);
        (void)snprintf(digest, sizeof digest, "%s", json_text(row, "digest"));
        table_cell(table, "digest", digest);
        time_format_span(json_count(row, "last_seen_seconds"), span);
        if (json_is_integer(json_object_get(row, "last_seen_seconds")))
            table_cell(table, "last_seen_seconds", span);
        if (strcmp(json_text(row, "state"), "up") != 0)
            table_cell(table, "stored", ""); /* unknown while offline */
        else if (json_flag(row, "slow"))
            table_cell(table, "state", "up, slow");
    }
    fputc('\n', stdout);
    return table_print(table);
}

/* --- alarms and notices ------------------------------------------------------------------- */

static const char *chapter_of(const json_t *alarm)
{
    return json_text(json_object_get(alarm, "values"), "chapter");
}

/* Add an alarm, critical ones first.  If it repeats one about another chapter, only name it. */
static void add_cause(json_t *causes, json_t *alarm, bool merges)
{
    for (size_t i = 0; merges && chapter_of(alarm)[0] != '\0' && i < json_array_size(causes);
         i++) {
        json_t *first = json_array_get(causes, i);

        if (strcmp(json_text(first, "code"), json_text(alarm, "code")) != 0 ||
            strcmp(json_text(first, "remedy"), json_text(alarm, "remedy")) != 0)
            continue;
        (void)json_object_set_new(
            first, "also", json_sprintf("%s %s", json_text(first, "also"), chapter_of(alarm)));
        return;
    }
    (void)json_array_insert(
        causes,
        strcmp(json_text(alarm, "level"), "critical") == 0 ? 0 : json_array_size(causes),
        alarm);
}

/* Add those of the alarms that concern the chapter, or all for NULL.  Return how many. */
static size_t add_causes(const struct options *options, json_t *causes, const json_t *alarms,
                         const char *chapter)
{
    const size_t before = json_array_size(causes);

    for (size_t i = 0; i < json_array_size(alarms); i++)
        if (chapter == NULL || strcmp(chapter_of(json_array_get(alarms, i)), chapter) == 0)
            add_cause(causes, json_array_get(alarms, i), !options->verbose);
    return json_array_size(causes) - before;
}

/* Print the first cause, and the others that fit before that line. */
static void print_causes(const struct options *options, const json_t *causes, size_t last_line)
{
    for (size_t i = 0; i < json_array_size(causes); i++) {
        if (i != 0 && print_wrapped_lines() + ALARM_LINES > last_line) {
            print_line("  and %zu more (-v lists them all)", json_array_size(causes) - i);
            return;
        }
        alarm_print(options, json_array_get(causes, i));
        if (json_text(json_array_get(causes, i), "also")[0] != '\0')
            print_wrapped("    also:", json_text(json_array_get(causes, i), "also"));
    }
}

/* --- the node ----------------------------------------------------------------------------- */

static void add_count(char *text, size_t size, size_t count, const char *one, const char *many)
{
    if (count != 0)
        text_add(text, size, ", %zu %s", count, words_plural(count, one, many));
}

static void print_verdict(const struct options *options, const json_t *node,
                          const json_t *feeds, size_t alarms, size_t notices)
{
    const char *state = json_text(node, "state_detail");
    const bool is_alone = strcmp(state, "alone") == 0;
    char text[256] = "";

    if (strcmp(state, "ok") == 0)
        add_count(text, sizeof text, count_unwell(feeds), "node out of date",
                  "nodes out of date");
    else if (!is_alone || json_array_size(feeds) > 1) /* a new HQ has nobody to connect to */
        text_add(text, sizeof text, ", %s", is_alone ? "not connected to any node" : state);
    if (options->color)
        fputs(alarms != 0 ? "\033[31m" : text[0] != '\0' ? "\033[33m" : "\033[32m", stdout);
    add_count(text, sizeof text, notices, "notice", "notices");
    if (alarms != 0)
        print_line("%s: %zu %s%s", json_text(node, "chapter"), alarms,
                   words_plural(alarms, "alarm", "alarms"), text);
    else
        print_line("%s: %s%s", json_text(node, "chapter"),
                   text[0] == '\0' ? "all is well" : "no alarm", text);
    if (options->color)
        fputs("\033[0m", stdout);
    if (alarms == 0 && count_unwell(feeds) != 0)
        print_advice("", "  For the cause, run %s status CHAPTER.", options->program);
}

static void print_node(const struct options *options, const json_t *node)
{
    char span[SPAN_TEXT_SIZE];

    /* Only a chapter without HQ calls a feed current on such old news. */
    time_format_span(json_count(node, "heard_seconds"), span);
    if (json_count(node, "heard_seconds") > BEAT_FRESH_MS / 1000)
        print_line("without HQ, \"current\" rests on news that is up to %s old", span);
    fputc('\n', stdout);
    print_line("%s of %s (%.*s)",
               strcmp(json_text(node, "role"), "hq") == 0 ? "headquarters" : "chapter",
               json_text(node, "federation_name"),
               options->verbose ? 2 * HASH_SIZE : FINGERPRINT_SIZE,
               json_text(node, "federation"));
    held_line_print(json_object_get(node, "held"));
    if (options->verbose)
        print_line("chapterd %s, sandbox: %s", json_text(node, "version"),
                   json_text(node, "sandbox"));
}

/* Leave out the healthy chapters unless all fit.  Only a terminal leaves out problems too. */
static enum exit_code print_overview(const struct options *options, const json_t *status)
{
    const json_t *node = json_object_get(status, "node");
    const json_t *feeds = json_object_get(status, "feeds");
    const bool cuts = terminal_height() > LINES_BELOW && !options->verbose;
    const size_t last_line =
        print_wrapped_lines() + (cuts ? terminal_height() : SCREEN_LINES) - LINES_BELOW;
    json_auto_t *causes = json_array();
    const size_t alarms = add_causes(options, causes, json_object_get(status, "alarms"), NULL);
    size_t count = count_unwell(feeds);

    print_verdict(options, node, feeds, alarms,
                  add_causes(options, causes, json_object_get(status, "notices"), NULL));
    print_causes(options, causes, cuts ? last_line : SIZE_MAX);
    const size_t room =
        last_line > print_wrapped_lines() ? last_line - print_wrapped_lines() : 0;

    if (options->verbose || json_array_size(feeds) <= room)
        count = SIZE_MAX;
    else if (cuts && count > room)
        count = room;
    const enum exit_code code = print_chapters(options, feeds, count);

    print_node(options, node);
    return code;
}

/* An explanation that has a cause says the same as the alarm, so only one of them is shown. */
static enum exit_code print_chapter(const struct options *options, const json_t *status,
                                    const json_t *why)
{
    json_auto_t *causes = json_array();

    if (json_text(why, "remedy")[0] == '\0')
        (void)add_causes(options, causes, json_object_get(status, "alarms"),
                         json_flag(why, "own") ? NULL : json_text(why, "chapter"));
    if (json_array_size(causes) == 0)
        explain_print(why);
    else
        print_line("%s, %s: needs attention", json_text(why, "chapter"),
                   json_text(why, "name"));
    print_causes(options, causes, SIZE_MAX);
    return print_chapters(options, json_object_get(status, "feeds"), SIZE_MAX);
}

COMMAND(status, "status", "", "[CHAPTER] [-v]",
        "show whether this node is working and up to date", COMMAND_READS, WORDS(0, 1),
        "Prints a verdict, then each problem with its remedy, and then the chapters.\n"
        "Those that need attention come first. With a CHAPTER, explains its state.\n"
        "\n"
        "  -v  list everything, with each copy's position and each connection\n"
        "\n"
        "Example:\n"
        "  chapterctl status\n");

static enum exit_code run_status(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *status = NULL;
    json_auto_t *why = NULL;
    enum exit_code code;

    if (arguments.word_count == 1 && !arguments_code(options, arguments.words[0]))
        return EXIT_USAGE;
    if (arguments.word_count == 1)
        json_set_text(arguments.args, "chapter", arguments.words[0]);
    if (arguments.word_count == 1 && options->form == OUTPUT_TEXT &&
        (code = explain_request(session, arguments.args, &why)) != EXIT_OK)
        return code;
    if ((code = session_request(session, "status", arguments.args, &status)) != EXIT_OK)
        return code;
    const json_t *feeds = json_object_get(status, "feeds");

    if (options->form == OUTPUT_CSV)
        return table_print_objects(options, csv_columns, COUNT_OF(csv_columns), feeds);
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, status);
        return EXIT_OK;
    }
    code = why != NULL ? print_chapter(options, status, why) : print_overview(options, status);
    if (code == EXIT_OK && options->verbose &&
        (code = print_details(options, feed_columns, COUNT_OF(feed_columns), feeds)) == EXIT_OK)
        code = print_details(options, peer_columns, COUNT_OF(peer_columns),
                             json_object_get(status, "peers"));
    return code;
}
