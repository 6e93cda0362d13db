/* SPDX-License-Identifier: MPL-2.0 */
/* backup_key.c - Implement `keys backup`, which prints the key that opens backups.
 *
 * That is the key which waits at a chapter, or else a new one from this process.  The daemon is
 * told only after the output has succeeded, so it never relies on a secret that was not
 * shown. */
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
#define TRIES_MAX 3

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
    if (options->form == OUTPUT_TEXT) {
        char text[AGE_KEY_TEXT_SIZE];

        age_key_format(key, text);
        (void)fputs(text, stdout);
        sodium_memzero(text, sizeof text);
    } else if (table_print_object(options, order, fields) != EXIT_OK) {
        return false;
    }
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

/* A terminal keeps nothing, so have the user show that she has copied the key. */
static bool is_copied(const struct options *options, const struct age_key_pair *key)
{
    char typed[256];

    if (isatty(STDOUT_FILENO) != 1)
        return true;
    (void)fputs("\nPrint this key or write it down. No backup can be restored without it.\n",
                stdout);
    for (int i = 0; i < TRIES_MAX; i++) {
        (void)printf("%s the last eight characters of your copy: ",
                     i == 0 ? "Then type" : "That does not match. Type");
        if (fflush(stdout) != 0 || fgets(typed, sizeof typed, stdin) == NULL) {
            (void)putchar('\n');
            break;
        }
        if (age_key_ends_with(key, slice_of_text(typed)))
            return true;
    }
    report_error(options, "run the command again, or send its output to a file",
                 "the key was not confirmed, so nothing was changed");
    return false;
}

COMMAND(keys_backup, "keys", "backup", "[--replace]", "print the key that opens backups",
        WORDS(0, 0),
        "Prints a chapter's secret backup key. Keep it on paper, because no backup can be\n"
        "restored without it. The node then deletes the secret, and keeps only the public\n"
        "key. On a terminal, you must first type the key's last eight characters.\n"
        "\n"
        "HQ does not need this command, because its recovery key opens its backups. There\n"
        "it creates a separate key for the files of chapterctl backup.\n"
        "\n"
        "  --replace  create a new key, for example if the secret was lost or stolen.\n"
        "             Earlier backups still need the old secret.\n",
        RULES({ "--replace", "confirm", ARGUMENT_FLAG }));

static enum exit_code run_keys_backup(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const bool replaces = json_flag(arguments.args, "confirm");
    CLEANUP(age_key_wipe) struct age_key_pair key = { 0 };
    json_auto_t *none = json_object();
    json_auto_t *waiting = NULL;
    json_auto_t *result = NULL;
    struct stat output;
    enum exit_code code;

    if (!output_exists(&output) || sodium_init() < 0)
        return report_not_shown(options);
    if (!replaces &&
        ((code = check_no_key(session, none)) != EXIT_OK ||
         (code = session_request(session, "keys.waiting", none, &waiting)) != EXIT_OK))
        return code;
    const bool waits = age_key_parse(slice_of_text(json_text(waiting, "secret")), &key);

    if (!waits)
        age_key_make(&key);
    if (!show(options, &output, &key))
        return report_not_shown(options);
    if (!is_copied(options, &key))
        return EXIT_FAILED;
    json_set_text(arguments.args, waits ? "secret" : "recipient",
                  waits ? key.identity : key.recipient);
    if ((code = session_request(session, waits ? "keys.confirm" : "keys.backup", arguments.args,
                                &result)) != EXIT_OK) {
        report_warning(options, "the daemon has not confirmed the key. Keep its secret if "
                                "chapterctl keys show lists its public key.");
        return code;
    }
    report_notice(options, "Keep this key on paper, away from this machine. It cannot be shown "
                           "again, and the backups cannot be restored without it.");
    if (replaces)
        report_notice(options, "Backups that were made with the old key still need the old "
                               "secret. Keep it for as long as you keep them.");
    return EXIT_OK;
}
