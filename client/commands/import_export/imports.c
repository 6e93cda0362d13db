/* SPDX-License-Identifier: MPL-2.0 */
/* imports.c - Implement the commands import list, import undo and members restore. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/language.h"
#include "client/commands/command.h"
#include "client/commands/written.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"
#include "client/session/warnings.h"
#include "proto/base/size.h"

static const struct table_column columns[] = {
    { N_("IMPORT"), "import", NULL, COLUMN_RIGHT, 0 },
    { N_("TIME"), "time", NULL, 0, 0 },
    { N_("FILE"), "file", NULL, COLUMN_SHRINKS, 0 },
    { N_("ADDED"), "added", NULL, COLUMN_RIGHT, 0 },
    { N_("CHANGED"), "changed", NULL, COLUMN_RIGHT, 0 },
    { N_("REMOVED"), "removed", N_("members removed by undoing an import"), COLUMN_RIGHT, 3 },
    { N_("UNDOES"), "undoes", N_("the import that this one undid"), COLUMN_RIGHT, 4 },
    { N_("UNDONE BY"), "undone_by", N_("the import that undid this one"), COLUMN_RIGHT, 2 },
    { N_("WHO"), "who", N_("the user on this computer who ran the import"), 0, 5 }
};

COMMAND(import_list, "import", "list", "", N_("list the imports of the last 30 days"),
        COMMAND_READS, WORDS(0, 0),
        N_("Shows the number of each import, which import undo needs. An undo is listed as\n"
           "an import too, and can itself be undone.\n"));

static enum exit_code run_import_list(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const json_t *imports;
    json_auto_t *result = NULL;
    enum exit_code code;

    if ((code = session_request(session, "import.list", arguments.args, &result)) != EXIT_OK)
        return code;
    imports = json_object_get(result, "imports");
    code = table_print_objects(options, columns, COUNT_OF(columns), imports);
    if (json_array_size(imports) == 0)
        report_notice(options, "there is no import that can still be undone");
    return code;
}

/* --- undo --------------------------------------------------------------------------------- */

static void print_value(const char *lead, const json_t *value)
{
    char *text = json_format(value);

    if (text != NULL && text[0] != '\0')
        print_line("           %s: %s", lead, text);
    else
        print_line("           %s: (empty)", lead);
    free(text);
}

static void print_left(const json_t *left)
{
    const char *field = json_text(left, "field");

    if (field[0] == '\0') {
        print_advice("", "kept     %s  %s: %s", json_text(left, "id"), json_text(left, "name"),
                     json_text(left, "reason"));
        return;
    }
    print_line("kept     %s  %s: %s %s", json_text(left, "id"), json_text(left, "name"), field,
               json_text(left, "reason"));
    print_value(_("now"), json_object_get(left, "now"));
    print_value(_("before the import"), json_object_get(left, "before"));
}

struct undoing {
    bool begun;
    json_int_t import; /* 0 in a dry run */
    json_int_t done;
    json_int_t removed;
    json_int_t left;
};

/* Print one page of results.  With --json, stream the changes that were not undone as a
 * list. */
static void take_page(const struct options *options, const json_t *page,
                      struct undoing *undoing)
{
    const json_t *left = json_object_get(page, "left");

    if (options->form == OUTPUT_JSON && !undoing->begun)
        fputs("{\"left\":[", stdout);
    undoing->begun = true;
    undoing->removed += json_count(page, "removed");
    undoing->import = json_count(page, "import");
    undoing->done += json_count(page, "done");
    JSON_FOR_EACH (one, left) {
        if (options->form != OUTPUT_JSON) {
            print_left(one);
        } else {
            fputs(undoing->left == 0 ? "" : ",", stdout);
            print_json(stdout, one);
        }
        undoing->left++;
    }
}

static void print_json_end(const struct undoing *undoing)
{
    printf("],\"done\":%lld,\"removed\":%lld", undoing->done, undoing->removed);
    if (undoing->import == 0)
        puts(",\"import\":null}");
    else
        printf(",\"import\":%lld}\n", undoing->import);
}

COMMAND(import_undo, "import", "undo", "N [--dry-run]", N_("undo an import"), WORDS(1, 1),
        N_("Reverts the changes of import number N and removes the members that it added.\n"
           "To find N, run chapterctl import list.\n"
           "\n"
           "Anything that was edited after the import is left as it is and listed. The\n"
           "exit code is then 4.\n"
           "\n"
           "Options:\n"
           "  --dry-run  show what would be undone, and change nothing\n"
           "\n"
           "Example:\n"
           "  chapterctl import undo 3\n"),
        RULES({ "--dry-run", "dry_run", ARGUMENT_FLAG }));

static enum exit_code run_import_undo(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    CLEANUP(pages_done) struct pages pages = pages_of(session, "import.undo", arguments.args);
    struct undoing undoing = { 0 };
    uint64_t number;

    if (arguments.words[0][strspn(arguments.words[0], "0123456789")] != '\0' ||
        !size_parse(arguments.words[0], &number) || number == 0) {
        report_error(options, "chapterctl import list", "\"%s\" is not an import number",
                     arguments.words[0]);
        return EXIT_USAGE;
    }
    json_set_count(arguments.args, "import", number);
    while (pages_next(&pages))
        take_page(options, pages.reply, &undoing);
    if (pages.code != EXIT_OK)
        return pages.code;
    if (options->form == OUTPUT_JSON)
        print_json_end(&undoing);
    else
        print_line("members reverted: %lld (%lld removed), changes kept: %lld",
                   (long long)undoing.done, (long long)undoing.removed,
                   (long long)undoing.left);
    if (undoing.import == 0)
        report_notice(options, "this was a dry run, so nothing was changed");
    else
        report_notice(options, "to reverse this undo, run: %s import undo %lld",
                      options->program, (long long)undoing.import);
    return undoing.left == 0 ? EXIT_OK : EXIT_DIFFERENCES;
}

/* --- a removed member --------------------------------------------------------------------- */

COMMAND(members_restore, "members", "restore", "ID",
        "bring back a member removed in the last 30 days", WORDS(1, 1),
        "Restores every field, including those that only this chapter can see. Erased\n"
        "members cannot be restored. The setting history_days can shorten the 30 days.\n"
        "To find the ID, run chapterctl members list --removed --search TEXT.\n"
        "\n"
        "Example:\n"
        "  chapterctl members restore ID\n");

static enum exit_code run_members_restore(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    json_auto_t *result = NULL;
    enum exit_code code;

    if (!arguments_id(options, arguments.words[0]))
        return EXIT_USAGE;
    json_set_text(arguments.args, "id", arguments.words[0]);
    json_auto_t *ops = json_pack("[O]", arguments.args);
    (void)warnings_report_mirror(session, ops);
    code = session_request(session, "members.restore", arguments.args, &result);
    if (code != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, result);
    else
        print_line("restored %s", json_text(result, "id"));
    written_warn(options, result, NULL);
    return code;
}
