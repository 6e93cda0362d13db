/* SPDX-License-Identifier: MPL-2.0 */
/* config.c - Implement `config show`, `config check` and `config reload`.
 *
 * chapterd validates the file, because only chapterd knows the values of each setting. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

#define FILE_BYTES_MAX (100 * 1024) /* the daemon rejects a file this large */

COMMAND(config_show, "config", "show", "", "show the daemon's current settings", COMMAND_READS,
        WORDS(0, 0), "");

static enum exit_code run_config_show(struct session *session, struct arguments arguments)
{
    static const char *const order[] = { NULL };
    const struct options *options = session_options(session);
    const json_t *settings;
    json_auto_t *result = NULL;
    enum exit_code code;

    if ((code = session_request(session, "config", arguments.args, &result)) != EXIT_OK)
        return code;
    settings = json_object_get(result, "settings");
    return table_print_object(options, order, settings);
}

/* Read a file into an array of lines.  On failure, report an error and return NULL. */
static json_t *read_lines(const struct options *options, const char *path)
{
    FILE *file = fopen(path, "re");
    char *text = malloc(FILE_BYTES_MAX);
    json_t *lines = json_array();
    size_t size = 0;
    bool ok = file != NULL && text != NULL && lines != NULL;

    if (ok)
        size = fread(text, 1, FILE_BYTES_MAX, file);
    if (!ok || ferror(file) != 0) {
        report_error(options, "check the file's name and permissions with ls -l",
                     "%s cannot be read: %s", path, strerror(errno));
        ok = false;
    } else if (size == FILE_BYTES_MAX && memchr(text, '\0', size) != NULL) {
        report_error(options, "check the file's name",
                     "%s is not a configuration file, because it is not text", path);
        ok = false;
    }
    for (size_t at = 0; ok && at < size;) {
        const char *end = memchr(text + at, '\n', size - at);
        const size_t length = end != NULL ? (size_t)(end - text) - at : size - at;

        if (json_array_append_new(lines, json_stringn(text + at, length)) != 0) {
            report_error(options, "save the file as UTF-8",
                         "%s:%zu: the line is not valid UTF-8", path,
                         json_array_size(lines) + 1);
            ok = false;
        }
        at += length + 1;
    }
    free(text);
    if (file != NULL)
        (void)fclose(file);
    if (ok)
        return lines;
    json_decref(lines);
    return NULL;
}

static void print_wrong(const char *file, const json_t *result)
{
    const json_t *wrong = json_object_get(result, "wrong");
    const json_int_t more =
        json_count(result, "wrong_count") - (json_int_t)json_array_size(wrong);

    JSON_FOR_EACH (row, wrong) {
        print_line("%s:%lld: %s", file, json_count(row, "line"), json_text(row, "error"));
        print_advice("  try: ", "%s", json_text(row, "remedy"));
    }
    if (more > 0)
        print_line("and %lld more", more);
}

static void print_changes(const json_t *result, bool reloaded)
{
    const json_t *changes = json_object_get(result, "changes");

    JSON_FOR_EACH (row, changes) {
        const bool restart = json_flag(row, "restart");
        const char *when = reloaded ? "applied" : "to apply it, run chapterctl config reload";

        print_advice("", "%s = \"%s\" (%s \"%s\"): %s", json_text(row, "setting"),
                     json_text(row, "to"), reloaded && !restart ? "was" : "currently",
                     json_text(row, "from"), restart ? "restart the daemon to apply it" : when);
    }
}

static enum exit_code print_report(const struct options *options, const char *file,
                                   json_t *result, bool reloaded)
{
    static const struct table_column wrong[] = { { "LINE", "line", NULL, COLUMN_RIGHT, 0 },
                                                 { "ERROR", "error", NULL, 0, 0 },
                                                 { "REMEDY", "remedy", NULL, 0, 0 } };
    static const struct table_column changes[] = { { "SETTING", "setting", NULL, 0, 0 },
                                                   { "FROM", "from", NULL, 0, 0 },
                                                   { "TO", "to", NULL, 0, 0 },
                                                   { "RESTART", "restart", NULL, 0, 0 } };
    const bool good = json_count(result, "wrong_count") == 0;

    if (file == NULL)
        file = json_text(result, "file");
    else
        json_set_text(result, "file", file);
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else if (options->form == OUTPUT_CSV)
        (void)table_print_objects(options, good ? changes : wrong, good ? 4 : 3,
                                  json_object_get(result, good ? "changes" : "wrong"));
    else if (!good)
        print_wrong(file, result);
    else if (json_array_size(json_object_get(result, "changes")) == 0)
        print_line("%s is valid and matches the current settings", file);
    else {
        print_line(reloaded ? "reloaded %s" : "%s is valid", file);
        print_changes(result, reloaded);
    }
    if (!good && reloaded)
        report_notice(options, "no settings were changed");
    return good ? EXIT_OK : EXIT_FAILED;
}

COMMAND(config_check, "config", "check", "[FILE]",
        "check a configuration file without applying it", COMMAND_READS, WORDS(0, 1),
        "Shows which settings would change and which of them need a restart. If the\n"
        "file has errors, the command shows how to fix each one and the exit code is 1.\n"
        "Without FILE, it checks the file that the daemon uses. The daemon need not run.\n");

static enum exit_code run_config_check(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const char *file = NULL;
    json_auto_t *result = NULL;
    json_t *lines;
    enum exit_code code;

    if (arguments.word_count > 0) {
        file = arguments.words[0];
        if ((lines = read_lines(options, file)) == NULL)
            return EXIT_FAILED;
        (void)json_object_set_new(arguments.args, "lines", lines);
    }
    json_auto_t *offline = session_examine_if_down(session, file);
    json_t *settings = json_object_get(offline, "settings");

    if (json_is_object(settings) && options->form == OUTPUT_TEXT &&
        json_count(settings, "wrong_count") == 0) {
        print_line("%s is valid", json_text(settings, "file"));
        return EXIT_OK;
    }
    if (json_is_object(settings))
        return print_report(options, file, settings, false);
    code = session_request(session, "config.check", arguments.args, &result);
    if (code == EXIT_OK)
        code = print_report(options, file, result, false);
    return code;
}

COMMAND(config_reload, "config", "reload", "", "make the daemon reload its configuration file",
        WORDS(0, 0),
        "Applies the settings that can change without a restart, and lists the others.\n"
        "If the file has an error, nothing changes. Sending SIGHUP to the daemon has\n"
        "the same effect.\n");

static enum exit_code run_config_reload(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    code = session_request(session, "config.reload", arguments.args, &result);
    if (code == EXIT_OK)
        code = print_report(options, NULL, result, true);
    return code;
}
