/* SPDX-License-Identifier: MPL-2.0 */
/* files.c - Implement the import and export commands. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "client/base/language.h"
#include "client/commands/command.h"
#include "client/commands/import_export/diff_print.h"
#include "client/commands/import_export/import_ask.h"
#include "client/commands/import_export/import_print.h"
#include "client/export/export.h"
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

COMMAND(import, "import", "",
        "FILE [--apply] [--dry-run] [--answer LINE] [--map FILE] [--dates dmy|mdy]"
        " [--encoding NAME] [--mode update|fill|skip|mirror] [--absent keep|lapse] [--force]",
        N_("import members from a spreadsheet or CSV file"), WORDS(1, 1),
        /* xgettext:no-c-format */
        N_("Reads an .xlsx, .ods, CSV or vCard file and shows what would change. Nothing\n"
           "changes until you add --apply.\n"
           "\n"
           "The standard columns are id, external_id, kind, name, email, country, city,\n"
           "language, phone, joined, expires, status and notes. Only name is required.\n"
           "Common names for them in over 20 languages also work. So do the column names of\n"
           "CiviCRM, Mailchimp, Salesforce, Fonteva, Wild Apricot, Google Contacts and\n"
           "Outlook. Other columns are kept as custom fields.\n"
           "\n"
           "If the import is unsure, it asks. Without a terminal, it stops and shows each\n"
           "choice as an --answer option. Answers are remembered for each column.\n"
           "\n"
           "Rejected rows are saved in NAME.rejects.csv. Fix them there, then import that\n"
           "file. Ctrl-C stops an import safely. Run it again to import the rest.\n"
           "\n"
           "  --apply          make the changes\n"
           "  --dry-run        only show what would change, even with --apply\n"
           "  --answer LINE    answer a question, or change an earlier answer. LINE is a\n"
           "                   line of a map, such as 'active = aktiv'. May be repeated.\n"
           "  --map FILE       say which column holds which field, if the column names are\n"
           "                   not recognized. FILE has one line per column, such as\n"
           "                   \"first_name = Given names\".\n"
           "  --dates ORDER    read 03/04/2024 as day first (dmy) or month first (mdy)\n"
           "  --encoding NAME  set the file's character encoding if it is not detected,\n"
           "                   such as Windows-1250 or IBM850\n"
           "  --mode MODE      choose what happens to existing members: update their\n"
           "                   fields (the default), fill only their empty fields, or skip\n"
           "                   them. With mirror, the members become a copy of the file:\n"
           "                   an empty cell clears a field, and absent members are removed.\n"
           "  --absent ACTION  choose what happens to members who are not in the file:\n"
           "                   keep them as they are (the default) or lapse them\n"
           "  --force          lapse or remove absent members even if they are more than 10%\n"
           "\n"
           "Examples:\n"
           "  chapterctl import members.xlsx\n"
           "  chapterctl import members.xlsx --apply\n"),
        RULES({ "--apply", "apply", ARGUMENT_FLAG }, { "--dry-run", "dry_run", ARGUMENT_FLAG },
              { "--force", "force", ARGUMENT_FLAG }, { "--mode", "mode", ARGUMENT_TEXT },
              { "--absent", "absent", ARGUMENT_TEXT }, { "--map", "map", ARGUMENT_TEXT },
              { "--dates", "dates", ARGUMENT_TEXT },
              { "--encoding", "encoding", ARGUMENT_TEXT },
              { "--answer", "answer", ARGUMENT_LIST }));

static enum exit_code run_import(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    struct import_print print = { .options = options };
    struct import_settings settings = { .view = import_print_view(&print) };
    struct column_map map;
    enum exit_code exit_code;

    if ((exit_code = read_settings(options, arguments.args, &map, &settings)) != EXIT_OK)
        return exit_code;
    settings.path = arguments.words[0];
    print.verbose = options->verbose;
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

static bool has_ending(const char *path, const char *ending)
{
    const char *dot = path == NULL ? NULL : strrchr(path, '.');

    return dot != NULL && strcasecmp(dot, ending) == 0;
}

/* Warn if the file's name promises another format than it holds. */
static void check_ending(const struct options *options, const struct form *form,
                         const char *path)
{
    static const char *const endings[] = { ".csv", ".json", ".ods", ".xls", ".xlsx" };
    const char *right = form->workbook ? ".xlsx" : ".csv";

    if (options->form == OUTPUT_JSON)
        right = ".json";
    for (size_t i = 0; i < COUNT_OF(endings); i++)
        if (has_ending(path, endings[i]) && strcmp(endings[i], right) != 0)
            report_warning(
                options,
                N_("%s has the format %s, so other programs may not open it under that "
                   "name. Change its ending to %s."),
                path, right, right);
}

/* Find the export format.  Without an option for it, the file's ending decides.  If the format
 * is unknown or conflicts with --json, report that and return NULL. */
static const struct form *choose_form(const struct options *options, const char *name,
                                      const char *path)
{
    if (name == NULL)
        name = options->form == OUTPUT_TEXT && has_ending(path, ".xlsx") ? "excel" : "plain";
    const struct form *form = form_of(name);

    if (form == NULL)
        report_error(options, "chapterctl help export", "--for must be one of %s, not \"%s\"",
                     FORM_NAMES, name);
    else if (options->form == OUTPUT_JSON && strcmp(form->name, "plain") != 0) {
        report_error(options, "use either --for or --json",
                     "--for %s and --json ask for different file formats", form->name);
        return NULL;
    }
    return form;
}

COMMAND(export, "export", "",
        "[--for plain|excel|civicrm|civicrm-individuals|civicrm-organizations|mailchimp|"
        "mailchimp-unsubscribed] [--chapter CODE] [-o FILE] | --diff FILE [--answer LINE]"
        " [--map FILE] [--dates dmy|mdy] [--encoding NAME]",
        N_("export this chapter's members, or compare with a file"), WORDS(0, 0),
        N_("  --for FORMAT  choose the format: plain (CSV, the default), excel (.xlsx with\n"
           "                every cell as text), or CSV for another program:\n"
           "                civicrm-individuals, civicrm-organizations, civicrm (both),\n"
           "                mailchimp, or mailchimp-unsubscribed (the addresses to\n"
           "                unsubscribe there)\n"
           "  --chapter CODE\n"
           "                at HQ, export another chapter, such as a revoked one\n"
           "  -o FILE       write to FILE instead of standard output. Without --for, a name\n"
           "                that ends in .xlsx chooses the format excel.\n"
           "  --diff FILE   show the differences between the list in FILE and this\n"
           "                chapter's members. The exit code is 4 if there are any.\n"
           "\n"
           "With --diff, these options work as they do for import:\n"
           "  --answer LINE    answer a question\n"
           "  --map FILE       say which column holds which field\n"
           "  --dates ORDER    read dates as day first (dmy) or month first (mdy)\n"
           "  --encoding NAME  set the file's character encoding\n"
           "\n"
           "Examples:\n"
           "  chapterctl export -o members.xlsx\n"
           "  chapterctl export --diff members.xlsx\n"),
        RULES({ "-o", "output", ARGUMENT_TEXT }, { "--for", "for", ARGUMENT_TEXT },
              { "--diff", "diff", ARGUMENT_TEXT }, { "--map", "map", ARGUMENT_TEXT },
              { "--answer", "answer", ARGUMENT_LIST }, { "--dates", "dates", ARGUMENT_TEXT },
              { "--encoding", "encoding", ARGUMENT_TEXT },
              { "--chapter", "chapter", ARGUMENT_CODE }));

static enum exit_code run_export(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const char *path = json_string_value(json_object_get(arguments.args, "output"));
    const struct form *form;
    enum exit_code code;

    if (has(arguments.args, "diff"))
        return compare(session, arguments.args);
    if (has(arguments.args, "map") || has(arguments.args, "answer") ||
        has(arguments.args, "dates") || has(arguments.args, "encoding")) {
        report_error(options, "chapterctl help export",
                     "--map, --answer, --dates and --encoding say how to read a list, so they "
                     "need --diff");
        return EXIT_USAGE;
    }
    form =
        choose_form(options, json_string_value(json_object_get(arguments.args, "for")), path);
    if (form == NULL)
        return EXIT_USAGE;
    code = export_run(session, form,
                      json_string_value(json_object_get(arguments.args, "chapter")), path);
    if (code == EXIT_OK)
        check_ending(options, form, path);
    return code;
}
