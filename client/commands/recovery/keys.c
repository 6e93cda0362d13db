/* SPDX-License-Identifier: MPL-2.0 */
/* keys.c - Implement `keys show` and `keys rotate`, which show and replace this node's keys. */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/succession.h"

#define POLL_MS 200
#define POLLS_MAX 50        /* 10 s */
#define POLLS_TO_CONNECT 35 /* a chapter dials again within 7 s */
#define POLLS_AT_HQ_MAX 150 /* HQ tells the chapters for 20 s */

static const char *const key_order[] = { "sign_key",      "next_key",   "curve_key",
                                         "changes_of_hq", "backup_key", NULL };

static void print_codes(const char *title, const json_t *codes)
{
    if (json_array_size(codes) == 0)
        return;
    fputs(title, stdout);
    JSON_FOR_EACH (code, codes)
        printf(" %s", json_string_value(code));
    putchar('\n');
}

static void print_followers(const json_t *keys)
{
    const json_t *codes = json_object_get(keys, "not_followed");

    if (json_array_size(codes) == 0)
        print_line("Every chapter has followed HQ's new keys.");
    print_codes("These chapters have not followed HQ's new keys:", codes);
    print_line("This command gives a chapter the keys. It is one line and holds no secret:");
    printf("\n  chapterctl hq %s\n", json_text(keys, "line"));
}

static enum exit_code print_keys(const struct options *options, const json_t *keys)
{
    static const char *const of_change[] = { "former_curve_key", "line", "not_followed",
                                             "too_old" };
    enum exit_code code;

    if (options->form == OUTPUT_JSON) {
        print_json(stdout, keys);
        return EXIT_OK;
    }
    json_auto_t *rest = json_deep_copy(keys);

    for (size_t i = 0; i < COUNT_OF(of_change); i++)
        (void)json_object_del(rest, of_change[i]);
    code = table_print_object(options, key_order, rest);
    if (options->form == OUTPUT_TEXT && json_is_string(json_object_get(keys, "line"))) {
        putchar('\n');
        print_followers(keys);
    }
    return code;
}

COMMAND(keys_show, "keys", "show", "", "show this node's public keys", COMMAND_READS,
        WORDS(0, 0),
        "After `keys rotate --recovery`, HQ also lists the chapters that have not\n"
        "followed, and prints the line to send to them.\n");

static enum exit_code run_keys_show(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *keys = NULL;
    enum exit_code code;

    if ((code = session_request(session, "keys.show", arguments.args, &keys)) == EXIT_OK)
        code = print_keys(options, keys);
    return code;
}

/* Read the recovery key from standard input, because other users can see a command line. */
static bool read_recovery(const struct options *options, json_t *args)
{
    char line[256];

    report_notice(options,
                  "Enter the recovery key that was printed when the federation was created:");
    if (fgets(line, sizeof line, stdin) == NULL) {
        report_error(options, "chapterctl keys rotate --recovery < FILE",
                     "no recovery key on standard input");
        return false;
    }
    line[strcspn(line, "\r\n")] = '\0';
    json_set_text(args, "recovery", line);
    memset(line, 0, sizeof line);
    return true;
}

static bool is_changing(const json_t *keys)
{
    return !json_is_null(json_object_get(keys, "next_key")) ||
           json_is_string(json_object_get(keys, "former_curve_key"));
}

static bool lacks_followers(const json_t *keys)
{
    return json_array_size(json_object_get(keys, "not_followed")) != 0;
}

/* Ask for the keys again while the condition holds, at most `polls` times. */
static enum exit_code follow(struct session *session, bool (*condition)(const json_t *),
                             int polls, json_t **keys)
{
    const struct timespec pause = { 0, POLL_MS * 1000000l };
    json_t *args = json_object();
    enum exit_code code = EXIT_OK;

    for (int i = 0; i < polls && code == EXIT_OK && condition(*keys); i++) {
        (void)nanosleep(&pause, NULL);
        json_decref(*keys);
        *keys = NULL;
        code = session_request(session, "keys.show", args, keys);
    }
    json_decref(args);
    return code;
}

static void warn_of_limit(const struct session *session, long long changes)
{
    if (changes < SUCCESSIONS_ROUTINE_MAX / 2)
        return;
    json_auto_t *status = session_look_up(session, "status", "chapter", "hq");

    if (strcmp(json_text(json_object_get(status, "node"), "chapter"), "hq") == 0)
        report_warning(session_options(session),
                       "HQ has used %lld of its %d key changes. After %d, only the recovery "
                       "key can replace its keys.",
                       changes, SUCCESSIONS_MAX, SUCCESSIONS_ROUTINE_MAX);
}

COMMAND(keys_rotate, "keys", "rotate", "[--recovery [--confirm]]",
        "replace the key with which this node signs its changes", WORDS(0, 0),
        "A chapter's new key takes effect once HQ has accepted it. If that has not\n"
        "happened yet, the exit code is 4. After 24 key changes, HQ needs --recovery.\n"
        "\n"
        "  --recovery  replace HQ's signing key and its connection key after a theft.\n"
        "              Run this at HQ, and supply the recovery key on standard input.\n"
        "              Open invitations end. Chapters that are online follow by\n"
        "              themselves, and `keys show` lists the others.\n"
        "  --confirm   do so although chapters hold changes of HQ that HQ lacks. Those\n"
        "              changes are lost.\n",
        RULES({ "--recovery", "recovery", ARGUMENT_FLAG },
              { "--confirm", "confirm", ARGUMENT_FLAG }));

static enum exit_code run_keys_rotate(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *keys = NULL;
    bool recovery;
    enum exit_code code;

    recovery = json_flag(arguments.args, "recovery");
    (void)json_object_del(arguments.args, "recovery");
    if (recovery && !read_recovery(options, arguments.args))
        return EXIT_USAGE;
    code = session_request(session, "keys.rotate", arguments.args, &keys);
    if (code == EXIT_OK)
        code = follow(session, is_changing, recovery ? POLLS_AT_HQ_MAX : POLLS_MAX, &keys);
    if (code == EXIT_OK && recovery)
        code = follow(session, lacks_followers, POLLS_TO_CONNECT, &keys);
    if (code == EXIT_OK && !json_is_null(json_object_get(keys, "next_key"))) {
        report_notice(
            options,
            "The new key has been created. It takes effect once this node can reach HQ.");
        code = EXIT_DIFFERENCES;
    }
    if (keys != NULL && code != EXIT_FAILED && code != EXIT_UNREACHABLE)
        (void)print_keys(options, keys);
    warn_of_limit(session, json_count(keys, "changes_of_hq"));
    return code;
}
