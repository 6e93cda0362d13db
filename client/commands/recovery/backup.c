/* SPDX-License-Identifier: MPL-2.0 */
/* backup.c - Implement `backup` and `compact`.  The daemon does the work, which can take
 * long. */
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

#define SECONDS_EXTRA 3600

/* Make a path absolute, because the daemon has a different working directory. */
static bool absolute(const char *file, char out_path[2 * PATH_MAX])
{
    char here[PATH_MAX];

    if (file[0] == '/')
        return snprintf(out_path, 2 * PATH_MAX, "%s", file) < 2 * PATH_MAX;
    return getcwd(here, sizeof here) != NULL &&
           snprintf(out_path, 2 * PATH_MAX, "%s/%s", here, file) < 2 * PATH_MAX;
}

static enum exit_code ask(struct session *session, const char *command,
                          struct arguments *arguments, json_t **out_result)
{
    const struct options *options = session_options(session);
    static const char *const order[] = { "after", "before", "bytes", "file", NULL };
    enum exit_code code;

    session_extend_timeout(session, SECONDS_EXTRA);
    if ((code = session_request(session, command, arguments->args, out_result)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, *out_result);
    else if (options->form == OUTPUT_CSV)
        code = table_print_object(options, order, *out_result);
    return code;
}

enum exit_code command_backup(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    char path[2 * PATH_MAX];
    json_t *result = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 0, 1, &arguments))
        return EXIT_USAGE;
    const bool named = arguments.word_count == 1;

    if (named && !absolute(arguments.words[0], path)) {
        report_error(options, "give a shorter path that starts with /", "the path is too long");
        return EXIT_USAGE;
    }
    if (named)
        (void)json_object_set_new(arguments.args, "file", json_string(path));
    code = ask(session, "backup", &arguments, &result);
    if (code == EXIT_OK && options->form == OUTPUT_TEXT) {
        print_line("%s: %" JSON_INTEGER_FORMAT " bytes",
                   named ? arguments.words[0] : json_text(result, "file"),
                   json_count(result, "bytes"));
        report_notice(options,
                      "The backup contains this node's secret keys. Keep it where no one else "
                      "can read it. To restore it, run chapterd restore FILE --dir DIR.");
    }
    json_decref(result);
    return code;
}

enum exit_code command_compact(struct session *session, int argc, char **argv)
{
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    json_t *result = NULL;
    enum exit_code code;

    if (!arguments_parse(options, argc, argv, NULL, 0, 0, 0, &arguments))
        return EXIT_USAGE;
    code = ask(session, "compact", &arguments, &result);
    if (code == EXIT_OK && options->form == OUTPUT_TEXT)
        print_line("compacted the database from %" JSON_INTEGER_FORMAT
                   " to %" JSON_INTEGER_FORMAT " bytes",
                   json_count(result, "before"), json_count(result, "after"));
    json_decref(result);
    return code;
}
