/* SPDX-License-Identifier: MPL-2.0 */
/* source.c - Implement `source set`, `show`, `run` and `remove`, the scheduled import. */
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/commands/import_export/import_ask.h"
#include "client/commands/import_export/import_print.h"
#include "client/commands/import_export/source_print.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "client/source/download.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))
#define EVERY_DEFAULT_S 3600
#define TIMEOUT_DEFAULT_S 300
#define TIMEOUT_MAX_S 3600
#define SET_HELP "chapterctl help source set"

/* Send a "source.*" request, and replace *source by the daemon's answer.  args may be NULL. */
static enum exit_code request(struct session *session, const char *command, json_t *args,
                              json_t **source)
{
    json_auto_t *none = json_object();
    json_auto_t *result = NULL;
    const enum exit_code code =
        session_request(session, command, args != NULL ? args : none, &result);

    json_decref(*source);
    *source = json_incref(json_object_get(result, "source"));
    return code;
}

static enum exit_code report_lock(const struct options *options, enum status status)
{
    if (status == LOCKED)
        report_error(options, "try again when it has finished",
                     "the source is being imported right now");
    return status == OK ? EXIT_OK : EXIT_FAILED;
}

/* Ask the daemon first, because it explains best why a user has no access. */
static enum exit_code lock(struct session *session, struct place *place)
{
    json_auto_t *source = NULL;
    const enum exit_code code = request(session, "source.show", NULL, &source);

    return code != EXIT_OK ? code
                           : report_lock(session_options(session), place_open(session, place));
}

static enum exit_code request_and_print(struct session *session, const char *command,
                                        json_t *args)
{
    json_auto_t *source = NULL;
    const enum exit_code code = request(session, command, args, &source);

    return code == EXIT_OK ? source_print(session_options(session), source) : code;
}

enum exit_code command_source_show(struct session *session, int argc, char **argv)
{
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };

    if (!arguments_parse(session_options(session), argc, argv, NULL, 0, 0, 0, &arguments))
        return EXIT_USAGE;
    return request_and_print(session, "source.show", NULL);
}

enum exit_code command_source_remove(struct session *session, int argc, char **argv)
{
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    CLEANUP(place_close) struct place place = { .fd = -1 };
    enum exit_code code;

    if (!arguments_parse(session_options(session), argc, argv, NULL, 0, 0, 0, &arguments))
        return EXIT_USAGE;
    code = lock(session, &place);
    return code == EXIT_OK ? request_and_print(session, "source.remove", NULL) : code;
}

/* --- source set --------------------------------------------------------------------------- */

/* Symbolic links are kept, because one may always point to the newest export. */
static json_t *absolute(const char *path)
{
    char directory[PATH_MAX];

    if (path[0] == '/')
        return json_string(path);
    return path[0] == '\0' || getcwd(directory, sizeof directory) == NULL
               ? NULL
               : json_sprintf("%s/%s", directory, path);
}

static json_t *read_location(const char *word)
{
    char line[2 * PATH_MAX];

    if (strcmp(word, "-") == 0) {
        if (isatty(STDIN_FILENO))
            fputs("Link: ", stderr);
        if (fgets(line, sizeof line, stdin) == NULL)
            return NULL;
        line[strcspn(line, "\r\n")] = '\0';
        word = line;
    }
    return strstr(word, "://") != NULL ? json_string(word) : absolute(word);
}

/* Build the arguments of "source.set".  Report a mistake and return NULL. */
static json_t *read_source(const struct options *options, const struct arguments *arguments)
{
    json_auto_t *chosen = json_pack("{s:s, s:s, s:i, s:i, s:n, s:[]}", "absent", "keep", "mode",
                                    "update", "every", EVERY_DEFAULT_S, "timeout_seconds",
                                    TIMEOUT_DEFAULT_S, "credentials", "answer");
    json_auto_t *location = read_location(arguments->words[0]);
    const char *credentials =
        json_string_value(json_object_get(arguments->args, "credentials"));
    struct import_settings settings;
    const char *mistake = NULL;
    json_int_t every_s;

    if (!import_settings_read(options, arguments->args, &settings))
        return NULL;
    (void)json_object_update(chosen, arguments->args);
    every_s = json_count(chosen, "every");
    (void)json_object_del(chosen, "every");
    if (location == NULL ||
        (credentials != NULL &&
         json_object_set_new(chosen, "credentials", absolute(credentials)) != 0))
        mistake = "a link or file name is empty or not valid UTF-8";
    else if (credentials != NULL && json_string_value(location)[0] == '/')
        mistake = "--credentials is only for a link that begins with https:// or http://";
    else if (json_count(chosen, "timeout_seconds") < 1 ||
             json_count(chosen, "timeout_seconds") > TIMEOUT_MAX_S)
        mistake = "--timeout must be between 1s and 1h";
    if (mistake == NULL)
        return json_pack("{s:O, s:I, s:O}", "location", location, "every_s", every_s, "options",
                         chosen);
    report_error(options, SET_HELP, "%s", mistake);
    return NULL;
}

static bool check_visible(const struct options *options, const struct place *place,
                          const char *path)
{
    if (path[0] != '/' || !place_hides(place, path))
        return true;
    report_error(options, "move the file to a directory such as /srv or /etc/chapterd",
                 "the timer cannot read %s, because it has no access to home, temporary and "
                 "backup directories. Nothing was changed",
                 path);
    return false;
}

/* Check now what would otherwise fail when nobody is watching. */
static bool check_source(struct session *session, const struct place *place,
                         const json_t *source)
{
    const char *credentials = json_text(json_object_get(source, "options"), "credentials");
    const struct options *options = session_options(session);
    CLEANUP(download_done) struct download download = { .fd = -1 };
    const char *location = json_text(source, "location");
    const char *error;
    struct stat state;

    if (!check_visible(options, place, location) || !check_visible(options, place, credentials))
        return false;
    if ((error = download_check(&download, session, place, source)) != NULL) {
        report_error(options, SET_HELP, "%s. Nothing was changed", error);
        return false;
    }
    if (strncasecmp(location, "http:", 5) == 0)
        report_warning(options, "this link is not encrypted, so others on the network can read "
                                "and change the list. Use https:// if you can");
    if (stat(credentials, &state) == 0 && (state.st_mode & S_IROTH) != 0)
        report_warning(options, "every user may read %s. Restrict it to the daemon's user",
                       credentials);
    return true;
}

enum exit_code command_source_set(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = {
        { "--every", "every", ARGUMENT_SECONDS },
        { "--credentials", "credentials", ARGUMENT_TEXT },
        { "--absent", "absent", ARGUMENT_TEXT },
        { "--mode", "mode", ARGUMENT_TEXT },
        { "--answer", "answer", ARGUMENT_LIST },
        { "--timeout", "timeout_seconds", ARGUMENT_SECONDS },
    };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    CLEANUP(place_close) struct place place = { .fd = -1 };
    json_auto_t *source = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, rules, COUNT_OF(rules), 1, 1, &arguments) ||
        (source = read_source(options, &arguments)) == NULL)
        return EXIT_USAGE;
    if ((code = lock(session, &place)) != EXIT_OK)
        return code;
    return check_source(session, &place, source)
               ? request_and_print(session, "source.set", source)
               : EXIT_FAILED;
}

/* --- source run --------------------------------------------------------------------------- */

static bool ask(struct session *session, struct import_settings settings)
{
    enum exit_code code;

    settings.asks_all = true;
    settings.remedy = "run the command again with an --answer option for each question";
    code = import_ask_run(session, &settings, NULL);
    return code == EXIT_OK || code == EXIT_DIFFERENCES;
}

static void preview(struct session *session, struct import_settings settings)
{
    const struct options *options = session_options(session);
    struct import_print print = { .options = options,
                                  .verbose = options->verbose,
                                  .of_source = true };
    struct import_outcome outcome;

    settings.view = import_print_view(&print);
    (void)import_run(session, &settings, &outcome);
    json_decref(outcome.questions);
}

static bool read_run(const struct options *options, const json_t *args, struct source_run *run)
{
    static const bool acceptable[STOP_COUNT] = {
        [STOP_HEADER] = true,  [STOP_MISSING] = true,  [STOP_QUESTION] = true,
        [STOP_REJECTS] = true, [STOP_RESTORED] = true, [STOP_UNDONE] = true
    };
    const json_t *accepted = json_object_get(args, "accept");
    struct import_settings settings;

    run->dry = json_object_get(args, "dry") != NULL;
    run->again = json_object_get(args, "again") != NULL;
    run->unattended = json_object_get(args, "due") != NULL;
    run->answers = json_object_get(args, "answer");
    run->ask = run->unattended ? NULL : ask;
    run->preview = options->form == OUTPUT_TEXT ? preview : NULL;
    if (run->unattended && json_object_size(args) > 1) {
        report_error(options, "chapterctl help source run",
                     "--due cannot be combined with other options");
        return false;
    }
    for (size_t i = 0; i < json_array_size(accepted); i++) {
        const char *name = json_string_value(json_array_get(accepted, i));
        enum source_stop stop;

        if (!source_stop_find(slice_of_text(name), &stop) || !acceptable[stop]) {
            report_error(
                options, "chapterctl help source run",
                "--accept must be one of header, missing, question, rejects, restored, undone, "
                "not \"%s\"",
                name);
            return false;
        }
        run->accepts[stop] = true;
    }
    return import_settings_read(options, args, &settings);
}

static bool can_wait(const struct source_run *run, const json_t *source)
{
    return run->unattended && !json_is_true(json_object_get(source, "due"));
}

enum exit_code command_source_run(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = {
        { "--dry-run", "dry", ARGUMENT_FLAG },   { "--again", "again", ARGUMENT_FLAG },
        { "--due", "due", ARGUMENT_FLAG },       { "--accept", "accept", ARGUMENT_LIST },
        { "--answer", "answer", ARGUMENT_LIST },
    };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    CLEANUP(place_close) struct place place = { .fd = -1 };
    CLEANUP(source_run_done) struct source_run run = { .session = session, .place = &place };
    json_auto_t *source = NULL;
    enum exit_code code;
    enum status status;

    if (!arguments_parse(options, argc, argv, rules, COUNT_OF(rules), 0, 0, &arguments) ||
        !read_run(options, arguments.args, &run))
        return EXIT_USAGE;
    if ((code = request(session, "source.show", NULL, &source)) != EXIT_OK ||
        can_wait(&run, source))
        return code;
    if ((status = place_open(session, &place)) != OK)
        return status == LOCKED && run.unattended ? EXIT_OK : report_lock(options, status);
    /* Another run may have ended just before this one got the lock. */
    if ((code = request(session, "source.show", NULL, &source)) != EXIT_OK ||
        can_wait(&run, source))
        return code;
    if (!json_is_object(source)) {
        report_error(options, SET_HELP, "this node has no source");
        return EXIT_FAILED;
    }
    run.source = source;
    code = source_run(&run);
    return code == EXIT_OK ? source_print_run(options, &run) : code;
}
