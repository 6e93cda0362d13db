/* SPDX-License-Identifier: MPL-2.0 */
/* backup_key.c - Implement `keys backup`, which creates the key that encrypts backups.
 *
 * The secret exists only in this process and in its output.  The daemon gets the public key
 * after that output has succeeded, so a node never has a key whose secret was not shown. */
#include <errno.h>
#include <poll.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "proto/base/age_key.h"

#define POLL_MS 10
#define POLLS_MAX 200

/* Check that the output has reached a terminal, a disk or the reader of a pipe.  A reader that
 * is merely slow passes, because it may be waiting for this process to end. */
static bool output_arrived(const struct stat *output)
{
    struct pollfd watch = { .fd = STDOUT_FILENO };
    bool closed = false;
    int unread = 0;

    if (fflush(stdout) != 0 || ferror(stdout) ||
        (S_ISREG(output->st_mode) && fsync(STDOUT_FILENO) != 0 && errno != EINVAL))
        return false;
    for (int i = 0; S_ISFIFO(output->st_mode) && i < POLLS_MAX; i++) {
        if (ioctl(STDOUT_FILENO, FIONREAD, &unread) != 0 || unread == 0)
            return true;
        if (closed)
            return false;
        closed = poll(&watch, 1, POLL_MS) > 0;
    }
    return true;
}

/* Call this before connecting, because the socket would replace a closed standard output. */
static bool output_exists(struct stat *out_output)
{
    struct stat null;

    return fstat(STDOUT_FILENO, out_output) == 0 &&
           !(S_ISCHR(out_output->st_mode) && stat("/dev/null", &null) == 0 &&
             null.st_rdev == out_output->st_rdev);
}

static bool show(const struct options *options, const struct stat *output,
                 const struct age_key_pair *key)
{
    static const char *const order[] = { "backup_key", "secret", NULL };
    json_auto_t *fields =
        json_pack("{ssss}", order[0], key->recipient, order[1], key->identity);

    if (fields == NULL)
        return false;
    if (S_ISREG(output->st_mode) && (output->st_mode & S_IROTH) != 0)
        report_warning(options, "other users can read the file that receives the secret key");
    if (options->form == OUTPUT_TEXT)
        age_key_print(stdout, key);
    else if (table_print_object(options, order, fields) != EXIT_OK)
        return false;
    return output_arrived(output);
}

static enum exit_code report_not_shown(const struct options *options)
{
    report_error(options, "run the command in a terminal, or send its output to a file",
                 "the secret key could not be shown, so nothing was changed");
    return EXIT_FAILED;
}

/* Refuse before a secret is shown.  The daemon checks again when it gets the key. */
static enum exit_code check_no_key(struct session *session, json_t *args)
{
    json_auto_t *keys = NULL;
    const enum exit_code code = session_request(session, "keys.show", args, &keys);

    if (code != EXIT_OK || json_is_null(json_object_get(keys, "backup_key")))
        return code;
    report_error(session_options(session), "chapterctl keys backup --replace",
                 "this node already has a backup key, whose secret cannot be shown again. "
                 "A new key does not open the backups that were made with the present one.");
    return EXIT_FAILED;
}

COMMAND(keys_backup, "keys", "backup", "[--replace]", "create the key that encrypts backups",
        WORDS(0, 0),
        "Prints a secret key once. Print it or write it down, because no further backup\n"
        "can be restored without it. The node keeps only the public key, and encrypts\n"
        "every backup to it in the age format. Earlier backups do not change.\n"
        "\n"
        "  --replace  replace the present key, for example if its secret was lost or\n"
        "             stolen. Earlier backups still need the old secret.\n",
        RULES({ "--replace", "confirm", ARGUMENT_FLAG }));

static enum exit_code run_keys_backup(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const bool replaces = json_flag(arguments.args, "confirm");
    json_auto_t *none = json_object();
    json_auto_t *place = NULL;
    json_auto_t *result = NULL;
    struct age_key_pair key;
    struct stat output;
    enum exit_code code;

    if (!output_exists(&output) || sodium_init() < 0)
        return report_not_shown(options);
    if ((!replaces && (code = check_no_key(session, none)) != EXIT_OK) ||
        (code = session_request(session, "backup.place", none, &place)) != EXIT_OK)
        return code;
    age_key_make(&key);
    const bool shown = show(options, &output, &key);

    json_set_text(arguments.args, "recipient", key.recipient);
    sodium_memzero(&key, sizeof key);
    if (!shown)
        return report_not_shown(options);
    if ((code = session_request(session, "keys.backup", arguments.args, &result)) != EXIT_OK) {
        report_warning(options, "the daemon has not confirmed the new key. Keep its secret if "
                                "chapterctl keys show lists its public key.");
        return code;
    }
    report_notice(
        options,
        "Print this key or write it down now. It is not saved and cannot be shown "
        "again. Every further backup is encrypted, and cannot be restored without it.");
    if (replaces)
        report_notice(options, "Backups that were made with the old key still need the old "
                               "secret. Keep it for as long as you keep them.");
    report_notice(
        options,
        "Next, run chapterctl backup. Then delete any backups that are not encrypted, "
        "both your copies and the earlier files in %s.",
        json_text(place, "directory"));
    return EXIT_OK;
}
