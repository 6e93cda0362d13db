/* SPDX-License-Identifier: MPL-2.0 */
/* sync.c - Implement `wait`, which waits until this node is in sync, and `verify`, which checks
 * its data against what each chapter signed.
 *
 * Both can take a long time, so they extend the timeout and show a progress bar. */
#include <stdio.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/commands/status/alarm.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/progress.h"
#include "client/output/table.h"
#include "proto/base/text_add.h"

#define WAIT_MS_DEFAULT 60000
#define VERIFY_SECONDS_EXTRA 60
#define DEEP_SECONDS_EXTRA 3600

/* --- progress -------------------------------------------------------------------------- */

/* Polls the daemon's status over a second connection while the first waits for the reply. */
struct watcher {
    struct options options;
    struct session *session;
    const char *chapter; /* the feed to wait for, or NULL for all */
    bool recounts;       /* track rows recounted rather than changes fetched */
    uint64_t first;      /* the counter's value at the start */
    struct progress progress;
};

static void follow_rows(struct watcher *watcher, const json_t *status)
{
    const json_t *feeds = json_object_get(status, "feeds");
    const json_int_t counted =
        json_count(json_object_get(status, "counters"), "rows_recounted");

    if (watcher->progress.total == 0) {
        watcher->first = (uint64_t)counted;
        JSON_FOR_EACH (feed, feeds)
            watcher->progress.total += (uint64_t)json_count(feed, "epoch_records");
    }
    progress_update(&watcher->progress, (uint64_t)counted - watcher->first);
}

/* Count changes as they are received, because a long fetch shows up in the feeds only when it
 * ends.  The bar is full when no known change is missing. */
static void follow_changes(struct watcher *watcher, const json_t *status)
{
    const json_t *feeds = json_object_get(status, "feeds");
    const uint64_t received =
        (uint64_t)json_count(json_object_get(status, "counters"), "changes_received");
    uint64_t behind = 0;
    uint64_t done;

    JSON_FOR_EACH (feed, feeds)
        if (watcher->chapter == NULL ||
            strcmp(watcher->chapter, json_text(feed, "chapter")) == 0)
            behind += (uint64_t)json_count(feed, "behind_changes");
    if (watcher->progress.total == 0)
        watcher->first = received;
    if (behind > watcher->progress.total)
        watcher->progress.total = behind;
    if (watcher->progress.total == 0)
        return;
    done = watcher->progress.total - behind;
    if (received - watcher->first > done)
        done = received - watcher->first;
    progress_update(&watcher->progress, done);
}

static void watcher_tick(void *context)
{
    struct watcher *watcher = context;
    json_t *args = json_object();
    json_t *status = NULL;

    if (args != NULL &&
        (watcher->session != NULL ||
         session_open(&watcher->options, &watcher->session) == OK) &&
        session_request(watcher->session, "status", args, &status) == EXIT_OK) {
        if (watcher->recounts)
            follow_rows(watcher, status);
        else
            follow_changes(watcher, status);
    }
    json_decref(status);
    json_decref(args);
}

/* Send a slow request, and show a progress bar if it would be visible. */
static enum exit_code request_watched(struct session *session, const char *command,
                                      json_t *args, struct watcher *watcher, const char *label,
                                      json_t **out_result)
{
    enum exit_code code;

    watcher->options = *session_options(session);
    watcher->options.silent = true;
    progress_begin(&watcher->progress, session_options(session), label, 0);
    if (watcher->progress.shown)
        session_while_waiting(session, watcher_tick, watcher);
    code = session_request(session, command, args, out_result);
    session_while_waiting(session, NULL, NULL);
    progress_end(&watcher->progress);
    session_close(&watcher->session);
    return code;
}

/* --- wait ------------------------------------------------------------------------------ */

#define AWAY_TEXT_SIZE 2048

/* List the codes of the chapters that were not waited for, separated by spaces. */
static const char *away_text(const json_t *result, char out[AWAY_TEXT_SIZE])
{
    const json_t *away = json_object_get(result, "away");

    out[0] = '\0';
    for (size_t i = 0;
         i < json_array_size(away) && strlen(out) + CODE_SIZE + 1 < AWAY_TEXT_SIZE; i++)
        text_add(out, AWAY_TEXT_SIZE, "%s%.*s", i == 0 ? "" : " ", CODE_SIZE - 1,
                 json_string_value(json_array_get(away, i)));
    return out;
}

static void print_waited(const struct options *options, const json_t *result)
{
    const bool in_step = json_flag(result, "in_step");
    const json_int_t seconds = json_count(result, "seconds");
    char away[AWAY_TEXT_SIZE];

    (void)away_text(result, away);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (options->form == OUTPUT_CSV)
        printf("in_step,seconds,away\n%s,%lld,%s\n", in_step ? "yes" : "no", seconds, away);
    else {
        if (in_step)
            printf("in sync after %lld s\n", seconds);
        else
            print_advice("",
                         "still not in sync after %lld s (run %s status to see which chapters "
                         "are behind)",
                         seconds, options->program);
        if (away[0] != '\0')
            print_line("did not wait for these silent nodes: %s", away);
    }
}

COMMAND(wait, "wait", "", "[--lag N] [--chapter C] [--timeout S]",
        "wait until this node has the other nodes' latest changes", WORDS(0, 0),
        "Waits until this node has the latest changes of every chapter. A chapter that\n"
        "has been silent for 35 seconds is reported and not waited for. The exit code\n"
        "is 1 if the time runs out.\n"
        "\n"
        "  --lag N      accept being up to N changes behind\n"
        "  --chapter C  wait only for the changes of chapter C\n"
        "  --timeout S  give up after S seconds (default: 60)\n"
        "\n"
        "Example:\n"
        "  chapterctl wait --timeout 30 && chapterctl counts\n",
        RULES({ "--lag", "lag", ARGUMENT_COUNT }, { "--chapter", "chapter", ARGUMENT_CODE },
              { "--timeout", "timeout_ms", ARGUMENT_MILLISECONDS }));

static enum exit_code run_wait(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    struct watcher watcher = { .recounts = false };
    json_auto_t *result = NULL;
    bool in_step;
    enum exit_code code;

    if (json_object_get(arguments.args, "timeout_ms") == NULL)
        (void)json_object_set_new(arguments.args, "timeout_ms", json_integer(WAIT_MS_DEFAULT));
    session_extend_timeout(session, (double)json_count(arguments.args, "timeout_ms") / 1000);
    watcher.chapter = json_string_value(json_object_get(arguments.args, "chapter"));
    code = request_watched(session, "wait", arguments.args, &watcher, "catching up", &result);
    if (code != EXIT_OK)
        return code;
    in_step = json_flag(result, "in_step");
    print_waited(options, result);
    return in_step ? EXIT_OK : EXIT_FAILED;
}

/* --- verify ---------------------------------------------------------------------------- */

static const struct table_column difference_columns[] = {
    { "CHAPTER", "chapter", NULL, 0, 0 },
    { "EXPECTED", "expected", NULL, COLUMN_SHRINKS, 0 },
    { "ACTUAL", "actual", NULL, COLUMN_SHRINKS, 0 }
};

static enum exit_code print_verified(const struct options *options, const json_t *result)
{
    const json_t *differences = json_object_get(result, "differences");
    const json_int_t origins = json_count(result, "origins");
    const json_int_t ok = json_count(result, "ok");

    if (options->form == OUTPUT_TEXT) {
        print_line("%lld of %lld %s %s%s", ok, origins,
                   json_plural(result, "origins", "feed", "feeds"),
                   json_plural(result, "ok", "matches its signed checksum",
                               "match their signed checksums"),
                   json_flag(result, "deep") ? " (recomputed from the stored records)" : "");
        if (json_array_size(differences) == 0)
            return EXIT_OK;
    }
    return table_print_objects(options, difference_columns, COUNT_OF(difference_columns),
                               differences);
}

static enum exit_code print_findings(const struct options *options, const json_t *result)
{
    static const struct table_column columns[] = {
        { "PROBLEM", "code", NULL, 0, 0 },
        { "CHAPTER", "chapter", NULL, 0, 0 },
        { "ID", "id", NULL, 0, 0 },
        { "SECOND RECORD", "other_id", NULL, 0, 0 },
    };
    const json_t *rolls = json_object_get(result, "damaged_rolls");
    const json_t *alarms = json_object_get(result, "alarms");
    const json_t *findings = json_object_get(result, "findings");

    JSON_FOR_EACH (roll, rolls)
        alarm_print(options, roll);
    JSON_FOR_EACH (alarm, alarms)
        alarm_print(options, alarm);
    if (!options->verbose || options->form != OUTPUT_TEXT || json_array_size(findings) == 0)
        return EXIT_OK;
    return table_print_objects(options, columns, COUNT_OF(columns), findings);
}

COMMAND(verify, "verify", "", "[--deep] [--against hq|CHAPTER]",
        "check that this node's data is complete and unaltered", COMMAND_READS, WORDS(0, 0),
        "Compares this node's copy of each chapter's data with the checksum that the\n"
        "chapter signed. If any copy differs, the command names the chapter and the\n"
        "exit code is 4.\n"
        "\n"
        "  --deep          recompute the checksums from the stored records, and check the\n"
        "                  voter rolls. Also report faulty members, such as duplicates\n"
        "                  (-v lists each one). These do not change the exit code.\n"
        "  --against NODE  also compare with another node (hq or a chapter's code)\n"
        "\n"
        "Example:\n"
        "  chapterctl verify --deep\n",
        RULES({ "--deep", "deep", ARGUMENT_FLAG }, { "--against", "against", ARGUMENT_CODE }));

static enum exit_code run_verify(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    struct watcher watcher = { .recounts = true };
    json_auto_t *result = NULL;
    bool differs;
    enum exit_code code;

    session_extend_timeout(session, json_object_get(arguments.args, "deep") != NULL
                                        ? DEEP_SECONDS_EXTRA
                                        : VERIFY_SECONDS_EXTRA);
    code = request_watched(session, "verify", arguments.args, &watcher, "recounting", &result);
    if (code != EXIT_OK)
        return code;
    differs = json_array_size(json_object_get(result, "differences")) > 0 ||
              json_array_size(json_object_get(result, "damaged_rolls")) > 0 ||
              json_count(result, "ok") < json_count(result, "origins");
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if ((code = print_verified(options, result)) == EXIT_OK)
        code = print_findings(options, result);
    return code == EXIT_OK && differs ? EXIT_DIFFERENCES : code;
}
