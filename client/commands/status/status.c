/* SPDX-License-Identifier: MPL-2.0 */
/* status.c - Implement `status`, which prints this node's state, alarms, feeds and peers.
 *
 * Problems with a feed or a peer are printed, but do not change the exit code. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/time.h"
#include "client/commands/command.h"
#include "client/commands/status/alarm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/output/terminal.h"
#include "proto/base/words.h"

#define FINGERPRINT_SIZE 16 /* characters of a hash that people compare */
#define ALARMS_BRIEF 5      /* alarms listed on a small screen */
#define LINES_AROUND 10     /* lines of output besides the table rows */

static const struct table_column feed_columns[] = {
    { "CHAPTER", "chapter",
      "the chapter (or hq) that owns this data; each row describes one feed, which is that "
      "chapter's records and changes",
      0, 0 },
    { "NAME", "name", "the chapter's full name", COLUMN_SHRINKS, 8 },
    { "STATE", "state",
      "current, behind (changes are missing), stale (no recent news), forked (conflicting "
      "histories), revoked or dissolved",
      0, 0 },
    { "MEMBERS", "members",
      "members in this node's copy, of any status; if some are not active, the number that "
      "counts reports follows in parentheses; interest groups and revoked chapters are in no "
      "total",
      COLUMN_RIGHT, 4 },
    { "SEQ", "seq", "sequence number of the newest verified change on this node", COLUMN_RIGHT,
      5 },
    { "BEHIND", "behind_changes", "changes that are known to exist but have not arrived yet",
      COLUMN_RIGHT, 2 },
    { "SINCE", "behind_seconds", "how long this node has known that those changes are missing",
      COLUMN_RIGHT, 6 },
    { "HEARD", "head_time", "time since the chapter last announced its newest change",
      COLUMN_RIGHT, 3 },
    { "SOURCE", "source",
      "state of the chapter's scheduled import, and the time since its list was last read",
      COLUMN_IF_USED, 1 },
    { "HOLD", "hold_reason", "why this node is not accepting changes from the chapter", 0, 1 },
    { "EPOCH", "epoch", "a number that increases each time the feed restarts after a restore",
      COLUMN_RIGHT | COLUMN_VERBOSE, 13 },
    { "DIGEST", "digest",
      "checksum of this copy, which is the same on all nodes that are in sync", COLUMN_VERBOSE,
      9 },
    { "HQ SEQ", "hq_seq",
      "sequence number of this node's copy of the fields shared with HQ (names, e-mail)",
      COLUMN_RIGHT | COLUMN_VERBOSE, 10 },
    { "FETCHED", "fetched_bytes", "bytes requested to fill gaps since the daemon started",
      COLUMN_RIGHT | COLUMN_VERBOSE, 11 },
    { "REFUSED", "refused",
      "messages rejected since the daemon started, as invalid or not signed by the chapter",
      COLUMN_RIGHT | COLUMN_VERBOSE, 12 }
};

static const struct table_column peer_columns[] = {
    { "PEER", "chapter", "another node with a connection to or from this one", 0, 0 },
    { "STATE", "state",
      "state of the connection: up, connecting, denied (the peer refuses this node) or down", 0,
      0 },
    { "SENT", "sent", "this node's newest change that was sent to the peer", COLUMN_RIGHT, 5 },
    { "STORED", "stored", "this node's newest change that the peer reports as stored",
      COLUMN_RIGHT, 6 },
    { "VERIFIED", "verified", "this node's newest change that the peer reports as verified",
      COLUMN_RIGHT, 4 },
    { "SEEN", "last_seen_seconds", "time since the peer's last message", COLUMN_RIGHT, 3 },
    { "VERSION", "version", "the peer's version of chapterd, if known", 0, 9 },
    { "ADDRESS", "address", "the address at which this node connects to the peer",
      COLUMN_VERBOSE, 7 },
    { "DIALLED", "dialled", "yes if this node opened the connection", COLUMN_VERBOSE, 8 },
};

static enum cell_color color_of(const char *state)
{
    static const struct {
        const char *state;
        enum cell_color color;
    } colors[] = { { "ok", CELL_GOOD },       { "current", CELL_GOOD },
                   { "up", CELL_GOOD },       { "connected", CELL_GOOD },
                   { "forked", CELL_BAD },    { "diverged", CELL_BAD },
                   { "revoked", CELL_BAD },   { "quarantined", CELL_BAD },
                   { "suspended", CELL_BAD }, { "refused", CELL_BAD },
                   { "denied", CELL_BAD },    { "dissolved", CELL_PLAIN } };

    for (size_t i = 0; i < COUNT_OF(colors); i++)
        if (strcmp(colors[i].state, state) == 0)
            return colors[i].color;
    return CELL_WARNING;
}

/* Show only the start of a hash. */
static void cell_hash(struct table *table, const char *key, const char *hash)
{
    char start[FINGERPRINT_SIZE + 1];

    (void)snprintf(start, sizeof start, "%s", hash);
    table_cell(table, key, start);
}

static void cell_span(struct table *table, const json_t *object, const char *key)
{
    char span[SPAN_TEXT_SIZE];

    if (!json_is_integer(json_object_get(object, key)))
        return;
    time_format_span(json_count(object, key), span);
    table_cell(table, key, span);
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

static bool has_stale_list(const json_t *feed)
{
    const json_t *source = json_object_get(feed, "source");

    return source != NULL && strcmp(json_text(source, "state"), "fresh") != 0;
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

static void add_feed(struct table *table, const json_t *feed)
{
    char age[SPAN_TEXT_SIZE];

    table_row_of(table, feed);
    cell_members(table, feed);
    cell_source(table, feed);
    table_color(table, "state", color_of(json_text(feed, "state")));
    cell_hash(table, "digest", json_text(feed, "digest"));
    if (json_count(feed, "behind_changes") == 0)
        table_cell(table, "behind_changes", "");
    if (json_count(feed, "behind_seconds") == 0)
        table_cell(table, "behind_seconds", "");
    else
        cell_span(table, feed, "behind_seconds");
    time_format_age(json_text(feed, "head_time"), age);
    table_cell(table, "head_time", age);
}

static bool is_slow(const json_t *peer)
{
    return json_flag(peer, "slow") && strcmp(json_text(peer, "state"), "up") == 0;
}

static void add_peer(struct table *table, const json_t *peer)
{
    table_row_of(table, peer);
    table_color(table, "state", color_of(json_text(peer, "state")));
    if (is_slow(peer))
        table_cell(table, "state", "up, slow");
    cell_span(table, peer, "last_seen_seconds");
    if (strcmp(json_text(peer, "state"), "up") != 0) { /* these are unknown while offline */
        table_cell(table, "sent", "");
        table_cell(table, "stored", "");
        table_cell(table, "verified", "");
    }
}

/* --- rows, worst state first -------------------------------------------------------------- */

/* The states, worst first.  An unknown state comes from a newer daemon and sorts before them
 * all. */
static const char *const feed_states[] = { "forked", "revoked",   "behind",
                                           "stale",  "dissolved", "current" };
static const char *const peer_states[] = { "denied", "down", "connecting", "up" };

typedef void add_row(struct table *table, const json_t *row);

/* How feeds and peers are listed. */
struct listing {
    const char *noun;
    const char *const *states;
    size_t state_count;
    const struct table_column *columns;
    size_t column_count;
    add_row *add;
};

static const struct listing feed_listing = {
    "feed", feed_states, COUNT_OF(feed_states), feed_columns, COUNT_OF(feed_columns), add_feed
};
static const struct listing peer_listing = {
    "peer", peer_states, COUNT_OF(peer_states), peer_columns, COUNT_OF(peer_columns), add_peer
};

static size_t rank_of(const struct listing *listing, const json_t *row)
{
    for (size_t i = 0; i < listing->state_count; i++)
        if (strcmp(listing->states[i], json_text(row, "state")) == 0)
            return i + 1;
    return 0;
}

/* Scripts know only the state "revoked", so only people see "dissolved".  The sequence number
 * of such a feed is HQ's, and counts no changes. */
static void name_dissolved(const json_t *feeds)
{
    for (size_t i = 0; i < json_array_size(feeds); i++) {
        json_t *feed = json_array_get(feeds, i);

        if (json_text(feed, "dissolved")[0] == '\0')
            continue;
        if (strcmp(json_text(feed, "state"), "revoked") != 0) {
            (void)json_object_set_new(feed, "hold_reason", json_string("dissolved"));
            continue;
        }
        (void)json_object_set_new(feed, "state", json_string("dissolved"));
        (void)json_object_del(feed, "hold_reason");
        (void)json_object_del(feed, "head_time");
        (void)json_object_del(feed, "seq");
    }
}

/* Return whether a row is healthy.  On a small screen, healthy rows are only counted. */
static bool is_calm(const struct listing *listing, const json_t *row)
{
    return (rank_of(listing, row) == listing->state_count ||
            strcmp(json_text(row, "state"), "dissolved") == 0) &&
           json_count(row, "behind_changes") == 0 && json_text(row, "hold_reason")[0] == '\0' &&
           !has_stale_list(row);
}

/* Print a summary such as "86 feeds: 1 forked, 85 current (-v lists 83 more without
 * problems)". */
static void print_tally(const struct listing *listing, const json_t *rows, size_t unlisted)
{
    const size_t count = json_array_size(rows);
    const char *separator = ": ";

    printf("%zu %s%s", count, listing->noun, words_plural(count, "", "s"));
    for (size_t rank = 0; rank <= listing->state_count; rank++) {
        size_t of_rank = 0;

        for (size_t i = 0; i < count; i++)
            of_rank += rank_of(listing, json_array_get(rows, i)) == rank;
        if (of_rank == 0)
            continue;
        printf("%s%zu %s", separator, of_rank,
               rank == 0 ? "in another state" : listing->states[rank - 1]);
        separator = ", ";
    }
    if (unlisted == count && count > 0)
        printf(" (-v lists %s)", words_plural(count, "it", "them"));
    else if (unlisted > 0)
        printf(" (-v lists %zu more without problems)", unlisted);
    fputc('\n', stdout);
}

/* Print all rows, or only those with problems if brief is true. */
static enum exit_code print_listing(const struct options *options,
                                    const struct listing *listing, const json_t *rows,
                                    bool brief)
{
    CLEANUP(table_free)
    struct table *table = table_new_for(options, listing->columns, listing->column_count, rows);
    size_t unlisted = 0;
    enum exit_code code;

    for (size_t rank = 0; rank <= listing->state_count; rank++)
        for (size_t i = 0; i < json_array_size(rows); i++) {
            const json_t *row = json_array_get(rows, i);

            if (rank_of(listing, row) != rank)
                continue;
            if (brief && is_calm(listing, row))
                unlisted++;
            else
                listing->add(table, row);
        }
    print_tally(listing, rows, unlisted);
    if ((code = table_print(table)) == EXIT_OK && options->verbose)
        table_explain(table);
    return code;
}

/* --- counters ----------------------------------------------------------------------------- */

static const struct {
    const char *name;
    const char *meaning;
} counters[] = {
#define COUNTER_ROW(name, text) { #name, text },
    COUNTER_TABLE(COUNTER_ROW)
        TRAFFIC_TABLE(COUNTER_ROW){ "store_used_bytes", "bytes in use in the database" },
    { "fetched_bytes", "bytes requested to fill gaps, for all feeds" },
    { "refused", "messages rejected as invalid or not signed by their chapter, for all feeds" },
#undef COUNTER_ROW
};

static void print_counter(const char *name, json_int_t value)
{
    const char *meaning = "";
    char first[64];

    for (size_t i = 0; i < COUNT_OF(counters); i++)
        if (strcmp(counters[i].name, name) == 0)
            meaning = counters[i].meaning;
    (void)snprintf(first, sizeof first, "  %-20s %10lld  ", name, value);
    print_wrapped(first, meaning);
}

/* Print the node's counters, and the totals that all feeds fetched and refused. */
static void print_counters(const json_t *status)
{
    const json_t *feeds = json_object_get(status, "feeds");
    json_int_t fetched = 0;
    json_int_t refused = 0;
    const char *name;
    json_t *value;

    for (size_t i = 0; i < json_array_size(feeds); i++) {
        fetched += json_count(json_array_get(feeds, i), "fetched_bytes");
        refused += json_count(json_array_get(feeds, i), "refused");
    }
    puts("since the daemon started:");
    json_object_foreach(json_object_get(status, "counters"), name, value)
        print_counter(name, json_integer_value(value));
    print_counter("fetched_bytes", fetched);
    print_counter("refused", refused);
}

/* --- the node ----------------------------------------------------------------------------- */

static void print_colored(const struct options *options, enum cell_color color,
                          const char *text)
{
    static const char *const sequences[] = { "", "\033[32m", "\033[33m", "\033[31m" };

    if (options->color)
        fputs(sequences[color], stdout);
    print_escaped(stdout, text);
    if (options->color)
        fputs("\033[0m", stdout);
}

static void print_backup(const char *label, const json_t *backup)
{
    const char *place = json_text(backup, "place");
    char span[SPAN_TEXT_SIZE];

    time_format_span(json_count(backup, "age_seconds"), span);
    if (json_is_integer(json_object_get(backup, "age_seconds")))
        print_line("%s: %s ago (place: %s)", label, span, place[0] != '\0' ? place : "unknown");
    else if (backup != NULL) /* not an older daemon */
        print_line("%s: %s", label,
                   json_text(backup, "time")[0] == '\0' ? "none" : "age unknown");
    if (strcmp(place, "same-disk") == 0 || strcmp(place, "unknown") == 0)
        print_backup("last backup away from this disk", json_object_get(backup, "away"));
}

/* Only a chapter without HQ calls a feed current on such old news. */
static void print_heard(const json_t *node)
{
    char span[SPAN_TEXT_SIZE];

    time_format_span(json_count(node, "heard_seconds"), span);
    if (json_count(node, "heard_seconds") > BEAT_FRESH_MS / 1000)
        print_line("without HQ, \"current\" rests on news that is up to %s old", span);
}

/* Print the node's heading.  The name is shortened so that the state fits on the line. */
static void print_node(const struct options *options, const json_t *node)
{
    const char *state = json_text_or(node, "state_detail", "state");
    const size_t taken =
        strlen("node , : ") + strlen(json_text(node, "chapter")) + strlen(state);
    const size_t width = terminal_width() > taken + 1 ? terminal_width() - taken : 0;
    char *escaped = print_escaped_copy(json_text(node, "name"));
    char *name = escaped == NULL || width == 0 ? NULL : terminal_cut_text(escaped, width);
    char federation[2 * HASH_SIZE + 1];

    fputs("node ", stdout);
    print_escaped(stdout, json_text(node, "chapter"));
    fputs(", ", stdout);
    fputs(name != NULL ? name : escaped != NULL ? escaped : "", stdout);
    fputs(": ", stdout);
    print_colored(options, color_of(state), state);
    fputc('\n', stdout);
    free(name);
    free(escaped);
    (void)snprintf(federation, options->verbose ? sizeof federation : FINGERPRINT_SIZE + 1,
                   "%s", json_text(node, "federation"));
    print_line("%s of %s (%s)",
               strcmp(json_text(node, "role"), "hq") == 0 ? "headquarters" : "chapter",
               json_text(node, "federation_name"), federation);
    print_backup("last backup", json_object_get(node, "backup"));
    print_heard(node);
    if (options->verbose)
        print_line("chapterd %s, sandbox: %s", json_text(node, "version"),
                   json_text(node, "sandbox"));
}

static void print_alarms(const struct options *options, const json_t *alarms, bool brief)
{
    const size_t count = json_array_size(alarms);
    const size_t shown = brief && count > ALARMS_BRIEF ? ALARMS_BRIEF : count;

    for (size_t i = 0; i < shown; i++)
        alarm_print(options, json_array_get(alarms, i));
    if (shown < count)
        printf("  ! and %zu more (-v lists them all)\n", count - shown);
}

/* Print the notices.  Consecutive notices with the same remedy share one remedy line. */
static void print_notices(const struct options *options, const json_t *notices)
{
    for (size_t i = 0; i < json_array_size(notices); i++) {
        const char *remedy = json_text(json_array_get(notices, i), "remedy");
        char *here = report_remedy_here(options, remedy);

        print_wrapped("  * ", json_text(json_array_get(notices, i), "text"));
        if (here != NULL &&
            strcmp(remedy, json_text(json_array_get(notices, i + 1), "remedy")) != 0)
            print_wrapped("    see: ", here);
        free(here);
    }
}

/* Return whether the terminal is too short to show all rows at once. */
static bool is_brief(const struct options *options, const json_t *feeds, const json_t *peers)
{
    const size_t height = terminal_height();

    return !options->verbose && height != 0 &&
           json_array_size(feeds) + json_array_size(peers) + LINES_AROUND > height;
}

static enum exit_code print_status(const struct options *options, const json_t *status)
{
    const json_t *feeds = json_object_get(status, "feeds");
    const json_t *peers = json_object_get(status, "peers");
    const bool brief = is_brief(options, feeds, peers);
    enum exit_code code;

    if (options->form == OUTPUT_CSV) {
        for (size_t i = 0; i < json_array_size(feeds); i++) /* scripts rely on the columns */
            (void)json_object_del(json_array_get(feeds, i), "source");
        return table_print_objects(options, feed_columns, COUNT_OF(feed_columns), feeds);
    }
    name_dissolved(feeds);
    print_node(options, json_object_get(status, "node"));
    print_alarms(options, json_object_get(status, "alarms"), brief);
    print_notices(options, json_object_get(status, "notices"));
    fputc('\n', stdout);
    if ((code = print_listing(options, &feed_listing, feeds, brief)) != EXIT_OK)
        return code;
    fputc('\n', stdout);
    if ((code = print_listing(options, &peer_listing, peers, brief)) != EXIT_OK)
        return code;
    if (!options->verbose)
        return EXIT_OK;
    fputc('\n', stdout);
    print_counters(status);
    return EXIT_OK;
}

COMMAND(status, "status", "", "[CHAPTER] [-v]",
        "show whether this node is working and up to date", COMMAND_READS, WORDS(0, 1),
        "Shows the state of this node and any alarms. Two tables follow. The first\n"
        "shows how current this node's copy of each chapter's data is. The second shows\n"
        "the connections to other nodes. Give a CHAPTER to see only that chapter.\n"
        "\n"
        "  -v  explain the columns, and show more columns and the counters\n"
        "\n"
        "Example:\n"
        "  chapterctl status\n");

static enum exit_code run_status(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *status = NULL;
    enum exit_code code;

    if (arguments.word_count == 1 && !arguments_code(options, arguments.words[0]))
        return EXIT_USAGE;
    if (arguments.word_count == 1)
        (void)json_object_set_new(arguments.args, "chapter", json_string(arguments.words[0]));
    if ((code = session_request(session, "status", arguments.args, &status)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, status);
    else
        code = print_status(options, status);
    return code;
}
