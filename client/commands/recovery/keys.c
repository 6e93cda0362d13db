/* SPDX-License-Identifier: MPL-2.0 */
/* keys.c - Implement `keys show` and `keys rotate`, which show and replace this node's signing
 * key. */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "client/commands/command.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

#define POLL_MS 200
#define POLLS_MAX 50 /* 10 s */

static const char *const key_order[] = { "sign_key",      "next_key",   "curve_key",
                                         "changes_of_hq", "backup_key", NULL };

static enum exit_code print_keys(const struct options *options, const json_t *keys)
{
    if (options->form == OUTPUT_JSON) {
        print_json(stdout, keys);
        return EXIT_OK;
    }
    return table_print_object(options, key_order, keys);
}

COMMAND(keys_show, "keys", "show", "", "show this node's public keys", COMMAND_READS,
        WORDS(0, 0), "");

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
    (void)json_object_set_new(args, "recovery", json_string(line));
    memset(line, 0, sizeof line);
    return true;
}

/* Wait until the new key is in effect, for at most POLLS_MAX polls. */
static enum exit_code follow(struct session *session, json_t **keys)
{
    const struct timespec pause = { 0, POLL_MS * 1000000l };
    json_t *args = json_object();
    enum exit_code code = EXIT_OK;

    for (int i = 0;
         i < POLLS_MAX && code == EXIT_OK && !json_is_null(json_object_get(*keys, "next_key"));
         i++) {
        (void)nanosleep(&pause, NULL);
        json_decref(*keys);
        *keys = NULL;
        code = session_request(session, "keys.show", args, keys);
    }
    json_decref(args);
    return code;
}

COMMAND(keys_rotate, "keys", "rotate", "[--recovery]",
        "replace the key with which this node signs its changes", WORDS(0, 0),
        "A chapter's new key takes effect once HQ has accepted it. If that has not\n"
        "happened yet, the exit code is 4. Make a new backup afterward, because older\n"
        "backups contain the old key.\n"
        "\n"
        "  --recovery  replace HQ's key after it was stolen. Run this at HQ, and supply\n"
        "              the recovery key on standard input.\n",
        RULES({ "--recovery", "recovery", ARGUMENT_FLAG }));

static enum exit_code run_keys_rotate(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *keys = NULL;
    bool recovery;
    enum exit_code code;

    recovery = json_is_true(json_object_get(arguments.args, "recovery"));
    (void)json_object_del(arguments.args, "recovery");
    if (recovery && !read_recovery(options, arguments.args))
        return EXIT_USAGE;
    code = session_request(session, "keys.rotate", arguments.args, &keys);
    if (code == EXIT_OK)
        code = follow(session, &keys);
    if (code == EXIT_OK && !json_is_null(json_object_get(keys, "next_key"))) {
        report_notice(
            options,
            "The new key has been created. It takes effect once this node can reach HQ.");
        code = EXIT_DIFFERENCES;
    }
    if (keys != NULL && code != EXIT_FAILED && code != EXIT_UNREACHABLE)
        (void)print_keys(options, keys);
    return code;
}
