/* SPDX-License-Identifier: MPL-2.0 */
/* check.c - Implement `check`, which reports this node's health to monitoring systems.
 *
 * It prints one line with performance data, and exits with the code that Nagios and Icinga
 * expect.  It requests only the status, so any member of the socket's group can run it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "client/base/time.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/base/advice.h"
#include "proto/base/words.h"

#define WARNING_SECONDS_DEFAULT 60
#define CRITICAL_SECONDS_DEFAULT 600
#define FINDINGS_TOLD 4

/* The values are also the exit codes. */
enum state { STATE_OK, STATE_WARNING, STATE_CRITICAL, STATE_UNKNOWN };
static const char *const state_names[] = { "ok", "warning", "critical", "unknown" };
static const char *const state_titles[] = { "OK", "WARNING", "CRITICAL", "UNKNOWN" };

struct check {
    struct options options; /* the command's options, with errors turned into findings */
    struct listener listener;
    json_int_t warning_s;
    json_int_t critical_s;
    enum state state;
    json_t *findings[STATE_UNKNOWN + 1]; /* by state: lists of {text, remedy} */
    json_t *figures;                     /* perfdata: {label: number} */
    char *measures;                      /* the same as text */
    size_t measures_size;
    FILE *writer; /* writes to measures */
};

static void find(struct check *check, enum state state, const char *text, const char *remedy)
{
    char *next = report_remedy_here(&check->options, remedy);

    (void)json_array_append_new(
        check->findings[state],
        json_pack("{s:s, s:s}", "text", text, "remedy", next == NULL ? "" : next));
    free(next);
    if (state > check->state)
        check->state = state;
}

static void on_error(void *context, const char *error, const char *remedy)
{
    struct check *check = context;

    (void)json_array_append_new(check->findings[STATE_UNKNOWN],
                                json_pack("{s:s, s:s}", "text", error, "remedy", remedy));
    check->state = STATE_UNKNOWN;
}

/* --- figures ------------------------------------------------------------------------------ */

/* 'label'=value[unit];[warning];[critical];[least] */
static void measure(struct check *check, const char *label, json_int_t value, const char *unit)
{
    (void)json_object_set_new(check->figures, label, json_integer(value));
    fprintf(check->writer, " %s=%lld%s;;;0", label, value, unit);
}

/* Record a delay, and return the state that it implies. */
static enum state measure_delay(struct check *check, const char *label, json_int_t seconds)
{
    (void)json_object_set_new(check->figures, label, json_integer(seconds));
    fprintf(check->writer, " %s=%llds;%lld;%lld;0", label, seconds, check->warning_s,
            check->critical_s);
    return seconds > check->critical_s  ? STATE_CRITICAL
           : seconds > check->warning_s ? STATE_WARNING
                                        : STATE_OK;
}

/* --- what the status says ----------------------------------------------------------------- */

static bool is_arriving(const json_t *changes)
{
    return json_flag(changes, "arriving");
}

/* Check the feed that has been missing a known change for the longest time.  Changes that
 * are arriving do not count, however long that takes. */
static void look_behind(struct check *check, const json_t *feeds)
{
    const json_t *worst = NULL;
    json_int_t seconds = 0;
    char span[SPAN_TEXT_SIZE];
    char text[128];
    char remedy[64];
    enum state state;

    JSON_FOR_EACH (feed, feeds)
        if (json_count(feed, "behind_seconds") > seconds && !is_arriving(feed)) {
            worst = feed;
            seconds = json_count(worst, "behind_seconds");
        }
    if ((state = measure_delay(check, "behind", seconds)) == STATE_OK)
        return;
    time_format_span(seconds, span);
    (void)snprintf(text, sizeof text, "changes from %s have been missing here for %s",
                   json_text(worst, "chapter"), span);
    (void)snprintf(remedy, sizeof remedy, "chapterctl explain %s", json_text(worst, "chapter"));
    find(check, state, text, remedy);
}

/* Check for local changes that have not reached HQ. */
static void look_at_hq(struct check *check, const json_t *node)
{
    const json_t *at_hq = json_object_get(node, "at_hq");
    const json_int_t seconds = is_arriving(at_hq) ? 0 : json_count(at_hq, "behind_seconds");
    char span[SPAN_TEXT_SIZE];
    char text[128];
    enum state state;

    if (!json_is_object(at_hq) ||
        (state = measure_delay(check, "undelivered", seconds)) == STATE_OK)
        return;
    time_format_span(seconds, span);
    (void)snprintf(text, sizeof text,
                   "this chapter's changes have been waiting to reach HQ for %s", span);
    find(check, state, text, "chapterctl explain hq");
}

/* Check how long a chapter has been disconnected from HQ, or HQ from all chapters. */
static void look_silence(struct check *check, const json_t *node, const json_t *peers,
                         const json_t *feeds)
{
    const bool is_hq = strcmp(json_text(node, "role"), "hq") == 0;
    json_int_t seconds = -1;
    char span[SPAN_TEXT_SIZE];
    char text[128];
    enum state state;

    JSON_FOR_EACH (peer, peers) {
        const json_t *seen = json_object_get(peer, "last_seen_seconds");
        const bool up = strcmp(json_text(peer, "state"), "up") == 0;

        if (!is_hq && strcmp(json_text(peer, "chapter"), "hq") != 0)
            continue;
        if (up)
            seconds = 0;
        else if (json_is_integer(seen) && (seconds < 0 || json_integer_value(seen) < seconds))
            seconds = json_integer_value(seen);
    }
    /* A restarted HQ has no peers until one connects. */
    for (size_t i = 0; is_hq && json_array_size(peers) == 0 && i < json_array_size(feeds);
         i++) {
        const json_t *feed = json_array_get(feeds, i);
        int64_t since;

        if (json_text(feed, "hold_reason")[0] == '\0' &&
            json_text(feed, "silent_since")[0] != '\0' &&
            time_parse(json_text(feed, "head_time"), 0, &since) &&
            (seconds < 0 || time(NULL) - since < seconds))
            seconds = time(NULL) - since;
    }
    if (seconds < 0)
        seconds = is_hq && json_array_size(peers) == 0 ? 0 : json_count(node, "uptime_seconds");
    if ((state = measure_delay(check, "silence", seconds)) == STATE_OK)
        return;
    time_format_span(seconds, span);
    (void)snprintf(text, sizeof text, "%s for %s",
                   is_hq ? "no chapter has been connected" : "HQ has been unreachable", span);
    find(check, state, text, is_hq ? "chapterctl status" : "chapterctl explain hq");
}

/* Turn alarms into findings.  An alarm without a level counts as a warning. */
static void look_alarms(struct check *check, const json_t *alarms)
{
    JSON_FOR_EACH (alarm, alarms) {
        const char *level = json_text(alarm, "level");

        if (strcmp(level, "passing") != 0)
            find(check, strcmp(level, "critical") == 0 ? STATE_CRITICAL : STATE_WARNING,
                 json_text(alarm, "text"), json_text(alarm, "remedy"));
    }
    measure(check, "alarms", (json_int_t)json_array_size(alarms), "");
}

static void look_notices(struct check *check, const json_t *notices)
{
    JSON_FOR_EACH (notice, notices)
        if (strcmp(json_text(notice, "code"), "chapters-silent") == 0)
            find(check, STATE_WARNING, json_text(notice, "text"), json_text(notice, "remedy"));
}

/* Check for critical states that no alarm covers. */
static void look_node(struct check *check, const json_t *node, const json_t *feeds)
{
    const char *code = json_text(node, "chapter");

    if (strcmp(json_text(node, "state"), "quarantined") == 0 && check->state < STATE_CRITICAL)
        find(check, STATE_CRITICAL,
             "this node is quarantined, so other nodes reject its changes",
             "chapterctl status");
    JSON_FOR_EACH (feed, feeds)
        if (strcmp(json_text(feed, "chapter"), code) == 0 &&
            strcmp(json_text(feed, "state"), "forked") == 0)
            find(check, STATE_CRITICAL,
                 "this node's feed is frozen because two daemons signed changes with its key",
                 "chapterctl status");
}

/* Report the age of the last local backup.  An alarm, if any, decides the state. */
static void look_backup(struct check *check, const json_t *backup)
{
    char span[SPAN_TEXT_SIZE];
    char text[128];

    if (json_is_integer(json_object_get(backup, "age_seconds"))) {
        measure(check, "backup_age", json_count(backup, "age_seconds"), "s");
        time_format_span(json_count(backup, "age_seconds"), span);
        (void)snprintf(text, sizeof text, "last backup %s ago", span);
        find(check, STATE_OK, text, "");
    } else if (backup != NULL && json_text(backup, "time")[0] == '\0') {
        find(check, STATE_OK, "no local backup yet", "");
    }
}

static void look(struct check *check, const json_t *status)
{
    const json_t *node = json_object_get(status, "node");
    const json_t *feeds = json_object_get(status, "feeds");
    const json_t *counters = json_object_get(status, "counters");
    const size_t current = json_count_with(feeds, "state", "current");
    const size_t open = json_array_size(feeds) - json_count_with(feeds, "state", "revoked");
    size_t heard = 0; /* those that `status` shows as current */
    char text[128];

    JSON_FOR_EACH (feed, feeds)
        heard += strcmp(json_text(feed, "state"), "current") == 0 &&
                 json_text(feed, "silent_since")[0] == '\0';
    look_behind(check, feeds);
    look_at_hq(check, node);
    look_silence(check, node, json_object_get(status, "peers"), feeds);
    look_alarms(check, json_object_get(status, "alarms"));
    look_notices(check, json_object_get(status, "notices"));
    look_node(check, node, feeds);
    measure(check, "feeds", (json_int_t)json_array_size(feeds), "");
    measure(check, "current", (json_int_t)current, "");
    measure(check, "store", json_count(counters, "store_used_bytes"), "B");
    (void)snprintf(text, sizeof text, "%s is %s, %zu of %zu %s %s current",
                   json_text(node, "chapter"), json_text(node, "state_detail"), heard, open,
                   words_plural(open, "feed", "feeds"), words_plural(heard, "is", "are"));
    find(check, STATE_OK, text, "");
    look_backup(check, json_object_get(node, "backup"));
}

/* --- output ------------------------------------------------------------------------------- */

/* Join the findings into one line, worst first. */
static char *tell(const struct check *check)
{
    char *text = NULL;
    size_t size;
    FILE *writer = open_memstream(&text, &size);
    size_t told = 0;
    size_t left = 0;

    if (writer == NULL)
        return NULL;
    for (int state = (int)check->state; state >= (check->state == STATE_OK ? 0 : 1); state--)
        JSON_FOR_EACH (finding, check->findings[state]) {
            const char *remedy = json_text(finding, "remedy");

            if (told == FINDINGS_TOLD) {
                left++;
                continue;
            }
            fprintf(writer, "%s%s", told == 0 ? "" : "; ", json_text(finding, "text"));
            if (told++ == 0 && remedy[0] != '\0')
                fprintf(writer, " (try: %s)", remedy);
        }
    if (left > 0)
        fprintf(writer, "; and %zu more", left);
    return fclose(writer) == 0 ? text : NULL;
}

/* Print the line.  Replace any '|' in the text, because it would start the performance data. */
static void print_text(const struct check *check, const char *text)
{
    char *here = advice_copy(text);
    char *line = here != NULL ? print_escaped_copy(here) : NULL;

    free(here);
    for (char *at = line; at != NULL && (at = strchr(at, '|')) != NULL;)
        *at = '/';
    printf("CHAPTERD %s: %s%s%s\n", state_titles[check->state],
           line == NULL ? "out of memory" : line, check->measures_size == 0 ? "" : " |",
           check->measures);
    free(line);
}

static void print_check(const struct check *check)
{
    static const struct table_column columns[] = { { "STATE", "state", NULL, 0, 0 },
                                                   { "TEXT", "text", NULL, 0, 0 } };
    char *text = tell(check);
    json_t *result =
        json_pack("{s:s, s:s, s:O}", "state", state_names[check->state], "text",
                  text == NULL ? "out of memory" : text, "perfdata", check->figures);
    json_t *rows = json_pack("[O]", result);

    if (check->options.form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (check->options.form == OUTPUT_CSV)
        (void)table_print_objects(&check->options, columns, 2, rows);
    else
        print_text(check, text == NULL ? "out of memory" : text);
    json_decref(rows);
    json_decref(result);
    free(text);
}

/* --- the command -------------------------------------------------------------------------- */

static bool parse(struct check *check, int argc, char **argv)
{
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    const json_t *given;

    if (!command_parse(&check->options, &command_check, argc, argv, &arguments))
        return false;
    if ((given = json_object_get(arguments.args, "warning")) != NULL)
        check->warning_s = json_integer_value(given);
    if ((given = json_object_get(arguments.args, "critical")) != NULL)
        check->critical_s = json_integer_value(given);
    else if (check->critical_s < check->warning_s)
        check->critical_s = check->warning_s;
    if (check->warning_s <= check->critical_s)
        return true;
    report_error(&check->options, "chapterctl check -w 60s -c 10m",
                 "the warning time (-w) must not be longer than the critical time (-c)");
    return false;
}

/* No answer from the daemon is critical, but a lack of permission to ask is unknown. */
static void judge_silence(struct check *check, const struct session *session)
{
    json_t *findings = check->findings[STATE_UNKNOWN];

    if (session_was_denied(session))
        return;
    check->findings[STATE_UNKNOWN] = check->findings[STATE_CRITICAL];
    check->findings[STATE_CRITICAL] = findings;
    check->state = STATE_CRITICAL;
}

static void ask(struct check *check)
{
    CLEANUP(session_close) struct session *session = NULL;
    json_t *args = json_object();
    json_t *status = NULL;
    enum exit_code code = EXIT_FAILED;

    if (session_open(&check->options, &session) == OK)
        code = session_request(session, "status", args, &status);
    if (code == EXIT_OK)
        look(check, status);
    else if (code == EXIT_UNREACHABLE)
        judge_silence(check, session);
    json_decref(status);
    json_decref(args);
}

COMMAND(check, "check", "", "[-w TIME] [-c TIME]",
        "print a one-line status for Nagios or a similar monitor",
        COMMAND_MONITORS | COMMAND_UNPARSED, WORDS(0, 0),
        "The exit code is 0 for OK, 1 for a warning, 2 for critical and 3 for unknown.\n"
        "It is also 2 if the daemon does not answer.\n"
        "\n"
        "  -w TIME  warn when changes are delayed or HQ is unreachable for over TIME\n"
        "           (default: 60s)\n"
        "  -c TIME  report the same problems as critical after TIME (default: 10m)\n"
        "\n"
        "Example:\n"
        "  chapterctl check -w 5m -c 1h\n",
        RULES({ "-w", "warning", ARGUMENT_SECONDS }, { "-c", "critical", ARGUMENT_SECONDS }));

/* Parse the arguments here, so that a usage error becomes a finding like any other error. */
static enum exit_code run_check(struct session *session, struct arguments raw)
{
    struct check check = { .options = *session_options(session),
                           .listener = { .context = &check, .error = on_error },
                           .warning_s = WARNING_SECONDS_DEFAULT,
                           .critical_s = CRITICAL_SECONDS_DEFAULT,
                           .figures = json_object() };

    check.options.listener = &check.listener;
    for (int i = 0; i <= STATE_UNKNOWN; i++)
        check.findings[i] = json_array();
    check.writer = open_memstream(&check.measures, &check.measures_size);
    if (check.writer == NULL)
        return (enum exit_code)STATE_UNKNOWN;
    if (parse(&check, raw.word_count, raw.words))
        ask(&check);
    if (fflush(check.writer) == 0)
        print_check(&check);
    (void)fclose(check.writer);
    free(check.measures);
    for (int i = 0; i <= STATE_UNKNOWN; i++)
        json_decref(check.findings[i]);
    json_decref(check.figures);
    return (enum exit_code)check.state;
}
