/* SPDX-License-Identifier: MPL-2.0 */
/* source.c - Implement `source set`, `show`, `run` and `remove`, the scheduled import. */
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "client/commands/command.h"
#include "client/commands/import_export/import_ask.h"
#include "client/commands/import_export/import_print.h"
#include "client/commands/import_export/source_print.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "client/source/download.h"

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

COMMAND(source_show, "source", "show", "", "show the source and its last run", COMMAND_READS,
        WORDS(0, 0),
        "Shows the settings of the scheduled import, when the list was last read, and why\n"
        "the import has stopped, if it has. The output includes the whole link.\n");

static enum exit_code run_source_show(struct session *session, struct arguments arguments)
{
    (void)arguments;
    return request_and_print(session, "source.show", NULL);
}

COMMAND(source_remove, "source", "remove", "", "end the scheduled imports", WORDS(0, 0),
        "Removes the source and its alarms. The members stay as they are.\n");

static enum exit_code run_source_remove(struct session *session, struct arguments arguments)
{
    CLEANUP(place_close) struct place place = { .fd = -1 };
    enum exit_code code;

    (void)arguments;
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
    if (settings.mode == PLAN_MIRROR)
        (void)json_object_set_new(chosen, "absent", json_null());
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

COMMAND(source_set, "source", "set",
        "URL|FILE [--every TIME] [--credentials FILE] [--absent keep|lapse] "
        "[--mode update|fill|skip|mirror] [--answer LINE] [--timeout TIME]",
        "import a link or a file on a schedule", COMMAND_NAMES, WORDS(1, 1),
        "Sets the source, which is the list that a timer imports again and again. It\n"
        "replaces the earlier source and all its options. To keep a secret link out of\n"
        "the shell's history, give - and type the link on standard input.\n"
        "\n"
        "  --every TIME        read the list this often, from 5m to 30d (default: 1h)\n"
        "  --credentials FILE  log in with the line USER:PASSWORD from this file, or with\n"
        "                      HTTP headers such as Authorization: Bearer TOKEN\n"
        "  --absent keep|lapse\n"
        "                      keep members who are not in the list (default), or mark\n"
        "                      them as lapsed\n"
        "  --mode MODE         update existing members (default), only fill their empty\n"
        "                      fields, or skip them. With mirror, the members are a copy\n"
        "                      of the list, and absent members are removed.\n"
        "  --answer LINE       give this answer in every run; can be repeated\n"
        "  --timeout TIME      allow this long for a download, up to 1h (default: 5m)\n"
        "\n"
        "Example:\n"
        "  chapterctl source set https://cloud.example.org/members.csv --every 1h\n",
        RULES({ "--every", "every", ARGUMENT_SECONDS },
              { "--credentials", "credentials", ARGUMENT_TEXT },
              { "--absent", "absent", ARGUMENT_TEXT }, { "--mode", "mode", ARGUMENT_TEXT },
              { "--answer", "answer", ARGUMENT_LIST },
              { "--timeout", "timeout_seconds", ARGUMENT_SECONDS }));

static enum exit_code run_source_set(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    CLEANUP(place_close) struct place place = { .fd = -1 };
    json_auto_t *source = NULL;
    enum exit_code code;

    if ((source = read_source(options, &arguments)) == NULL)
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
    const json_t *accepted = json_object_get(args, "accept");
    struct import_settings settings;

    run->dry = json_object_get(args, "dry") != NULL;
    run->again = json_object_get(args, "again") != NULL;
    run->unattended = json_object_get(args, "due") != NULL;
    run->answers = json_object_get(args, "answer");
    run->ask = run->unattended ? NULL : ask;
    run->prompts = import_ask_has_terminal(options);
    run->preview = options->form == OUTPUT_TEXT ? preview : NULL;
    if (run->unattended && json_object_size(args) > 1) {
        report_error(options, "chapterctl help source run",
                     "--due cannot be combined with other options");
        return false;
    }
    for (size_t i = 0; i < json_array_size(accepted); i++) {
        const char *name = json_string_value(json_array_get(accepted, i));
        enum source_stop stop;

        if (!source_stop_find(slice_of_text(name), &stop) || !source_stop_is_acceptable(stop)) {
            report_error(options, "chapterctl help source run",
                         "--accept must be one of header, missing, older, rejects, restored, "
                         "undone, not \"%s\"",
                         name);
            return false;
        }
        run->accepts[stop] = true;
    }
    return import_settings_read(options, args, &settings);
}

static bool can_wait(const struct source_run *run, const json_t *source)
{
    return run->unattended && !json_flag(source, "due");
}

COMMAND(source_run, "source", "run",
        "[--dry-run] [--accept header|missing|older|rejects|restored|undone] "
        "[--answer LINE] [--again] [--due]",
        "import the source now", WORDS(0, 0),
        "Fetches the list, and imports it if it has changed. The import stops and raises\n"
        "an alarm if the list looks wrong. The exit status is then 1, or 4 if only some\n"
        "rows were rejected or wait for review.\n"
        "\n"
        "  --dry-run       show what would change, and change nothing\n"
        "  --accept CAUSE  go on despite this reason to stop; can be repeated\n"
        "  --answer LINE   answer a question, as for import; can be repeated\n"
        "  --again         import an unchanged list too, replacing edits made here\n"
        "  --due           for timers: run only if the interval has passed, and print no\n"
        "                  personal data\n"
        "\n"
        "Example:\n"
        "  chapterctl source run --accept header\n",
        RULES({ "--dry-run", "dry", ARGUMENT_FLAG }, { "--again", "again", ARGUMENT_FLAG },
              { "--due", "due", ARGUMENT_FLAG }, { "--accept", "accept", ARGUMENT_LIST },
              { "--answer", "answer", ARGUMENT_LIST }));

static enum exit_code run_source_run(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    CLEANUP(place_close) struct place place = { .fd = -1 };
    CLEANUP(source_run_done) struct source_run run = { .session = session, .place = &place };
    json_auto_t *source = NULL;
    enum exit_code code;
    enum status status;

    if (!read_run(options, arguments.args, &run))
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
