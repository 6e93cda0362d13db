/* SPDX-License-Identifier: MPL-2.0 */
/* files.c - Implement the import and export commands. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "client/base/language.h"
#include "client/commands/arguments.h"
#include "client/commands/command.h"
#include "client/commands/import_export/diff_print.h"
#include "client/commands/import_export/import_ask.h"
#include "client/commands/import_export/import_print.h"
#include "client/export/export.h"
#include "client/import/import.h"
#include "client/output/json.h"
#include "client/output/report.h"

/* --- import ------------------------------------------------------------------------------- */

/* Read a --map file.  If it is unusable, report that and return false. */
static bool read_map(const struct options *options, const char *path,
                     struct column_map *out_map)
{
    static const char remedy[] =
        N_("give --map a text file, saved as UTF-8, with lines of the format: field = column");
    char text[MAP_SIZE_MAX];
    char reason[MAP_REASON_SIZE];
    FILE *file = fopen(path, "re");
    size_t size;

    if (file == NULL) {
        report_error(options, remedy, "cannot read %s: %s", path, strerror(errno));
        return false;
    }
    size = fread(text, 1, sizeof text, file);
    if (ferror(file) != 0) {
        report_error(options, remedy, "cannot read %s: %s", path, strerror(errno));
        (void)fclose(file);
        return false;
    }
    (void)fclose(file);
    if (map_read(slice_of(text, size), out_map, reason) == OK)
        return true;
    report_error(options, remedy, "cannot use %s: %s", path, reason);
    return false;
}

static bool has(const json_t *args, const char *option)
{
    return json_object_get(args, option) != NULL;
}

/* Read the options of an import.  map is the storage for --map. */
static enum exit_code read_settings(const struct options *options, const json_t *args,
                                    struct column_map *map, struct import_settings *settings)
{
    const char *map_path = json_string_value(json_object_get(args, "map"));

    if (!import_settings_read(options, args, settings))
        return EXIT_USAGE;
    settings->map = map_path == NULL ? NULL : map;
    return map_path == NULL || read_map(options, map_path, map) ? EXIT_OK : EXIT_FAILED;
}

static void restart_import(void *context)
{
    struct import_print *print = context;

    *print = (struct import_print){ .options = print->options, .verbose = print->verbose };
}

enum exit_code command_import(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = {
        { "--apply", "apply", ARGUMENT_FLAG },   { "--force", "force", ARGUMENT_FLAG },
        { "-v", "verbose", ARGUMENT_FLAG },      { "--mode", "mode", ARGUMENT_TEXT },
        { "--absent", "absent", ARGUMENT_TEXT }, { "--map", "map", ARGUMENT_TEXT },
        { "--dates", "dates", ARGUMENT_TEXT },   { "--encoding", "encoding", ARGUMENT_TEXT },
        { "--answer", "answer", ARGUMENT_LIST },
    };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    struct import_print print = { .options = options };
    struct import_settings settings = { .view = import_print_view(&print) };
    struct column_map map;
    enum exit_code exit_code;

    if (!arguments_parse(options, argc, argv, rules, sizeof rules / sizeof rules[0], 1, 1,
                         &arguments))
        return EXIT_USAGE;
    if ((exit_code = read_settings(options, arguments.args, &map, &settings)) != EXIT_OK)
        return exit_code;
    settings.path = arguments.words[0];
    print.verbose = options->verbose || has(arguments.args, "verbose");
    return import_ask_run(session, &settings, restart_import);
}

/* --- export ------------------------------------------------------------------------------- */

static enum exit_code compare(struct session *session, const json_t *args)
{
    const struct options *options = session_options(session);
    struct import_settings settings = { .path = json_text(args, "diff"), .compare = true };
    struct diff_print print;
    struct column_map map;
    enum exit_code exit_code;

    if (has(args, "for") || has(args, "output")) {
        report_error(
            options, "chapterctl export --diff FILE",
            "--diff only compares and writes no file, so it cannot be used with --for or -o");
        return EXIT_USAGE;
    }
    if (has(args, "chapter")) {
        report_error(
            options, "chapterctl export --diff FILE",
            "--diff compares with this chapter's members, so it cannot be used with --chapter");
        return EXIT_USAGE;
    }
    if ((exit_code = read_settings(options, args, &map, &settings)) != EXIT_OK)
        return exit_code;
    settings.view = diff_print_view(&print, options);
    exit_code = import_ask_run(session, &settings, NULL);
    diff_print_done(&print);
    return print.code != EXIT_OK ? print.code : exit_code;
}

/* Find the export format.  If it is unknown or conflicts with --json, report that and return
 * NULL. */
static const struct form *choose_form(const struct options *options, const char *name)
{
    const struct form *form = form_of(name == NULL ? "plain" : name);

    if (form == NULL)
        report_error(options, "chapterctl export --for plain",
                     "--for must be one of %s, not \"%s\"", FORM_NAMES, name);
    else if (options->form == OUTPUT_JSON && strcmp(form->name, "plain") != 0) {
        report_error(options, "use either --for or --json",
                     "--for %s and --json ask for different file formats", form->name);
        return NULL;
    }
    return form;
}

enum exit_code command_export(struct session *session, int argc, char **argv)
{
    static const struct argument_rule rules[] = {
        { "-o", "output", ARGUMENT_TEXT },           { "--for", "for", ARGUMENT_TEXT },
        { "--diff", "diff", ARGUMENT_TEXT },         { "--map", "map", ARGUMENT_TEXT },
        { "--answer", "answer", ARGUMENT_LIST },     { "--dates", "dates", ARGUMENT_TEXT },
        { "--encoding", "encoding", ARGUMENT_TEXT }, { "--chapter", "chapter", ARGUMENT_CODE },
    };
    const struct options *options = session_options(session);
    CLEANUP(arguments_done) struct arguments arguments = { NULL, 0, NULL };
    const struct form *form;

    if (!arguments_parse(options, argc, argv, rules, sizeof rules / sizeof rules[0], 0, 0,
                         &arguments))
        return EXIT_USAGE;
    if (has(arguments.args, "diff"))
        return compare(session, arguments.args);
    if (has(arguments.args, "map") || has(arguments.args, "answer") ||
        has(arguments.args, "dates") || has(arguments.args, "encoding")) {
        report_error(options, "chapterctl help export",
                     "--map, --answer, --dates and --encoding say how to read a list, so they "
                     "need --diff");
        return EXIT_USAGE;
    }
    form = choose_form(options, json_string_value(json_object_get(arguments.args, "for")));
    if (form == NULL)
        return EXIT_USAGE;
    return export_run(session, form,
                      json_string_value(json_object_get(arguments.args, "chapter")),
                      json_string_value(json_object_get(arguments.args, "output")));
}
