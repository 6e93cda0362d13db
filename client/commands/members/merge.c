/* SPDX-License-Identifier: MPL-2.0 */
/* merge.c - Implement `members merge`.  The daemon chooses the values. */
#include <strings.h>

#include "client/commands/command.h"
#include "client/commands/written.h"
#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/output/table.h"

static const struct table_column columns[] = { { "FIELD", "field", NULL, 0, 0 },
                                               { "KEEP", "keep", NULL, COLUMN_SHRINKS, 0 },
                                               { "OTHER", "other", NULL, COLUMN_SHRINKS, 0 },
                                               { "MERGED", "merged", NULL, COLUMN_SHRINKS,
                                                 0 } };
#define COLUMN_COUNT COUNT_OF(columns)

static enum exit_code print_fields(const struct options *options, const json_t *reply)
{
    CLEANUP(table_free) struct table *table = table_new(options, columns, COLUMN_COUNT);
    const char *field;
    json_t *value;

    for (size_t i = 1; i < COLUMN_COUNT && options->form == OUTPUT_TEXT; i++)
        written_show_marks(json_object_get(reply, columns[i].key));
    json_object_foreach(json_object_get(reply, "merged"), field, value)
    {
        table_row(table);
        table_cell(table, "field", field);
        for (size_t i = 1; i < COLUMN_COUNT; i++)
            table_cell(table, columns[i].key,
                       json_text(json_object_get(reply, columns[i].key), field));
    }
    return table_print(table);
}

static enum exit_code merge(struct session *session, const char *keep, const char *other,
                            bool dry_run)
{
    const struct options *options = session_options(session);
    json_auto_t *args = json_pack("{s:s, s:s}", "id", other, "member", keep);
    json_auto_t *reply = NULL;
    enum exit_code code = session_request(
        session, dry_run ? "members.merge_preview" : "members.merge", args, &reply);

    if (code != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, reply);
    else if (options->quiet && !dry_run)
        print_line("%s", keep);
    else if ((code = print_fields(options, reply)) == EXIT_OK && !dry_run &&
             options->form != OUTPUT_CSV)
        print_line("merged %s into %s", other, keep);
    written_warn(options, reply, NULL);
    if (dry_run)
        report_notice(options, "this was a dry run, so nothing was changed");
    else
        report_notice(options, "to undo this, run: %s members merge %s %s --undo",
                      options->program, keep, other);
    return code;
}

/* Find the bulk change of a merge, and make the arguments for undoing it. */
static enum exit_code find_merge(struct session *session, const char *keep, const char *other,
                                 json_t **out_args)
{
    json_auto_t *args = json_object();
    CLEANUP(pages_done) struct pages pages = pages_of(session, "bulk.list", args);

    while (pages_next(&pages))
        JSON_FOR_EACH (change, json_object_get(pages.reply, "changes")) {
            if (strcasecmp(json_text(change, "keep"), keep) != 0 ||
                strcasecmp(json_text(change, "other"), other) != 0)
                continue;
            *out_args = json_pack("{s:I, s:s}", "bulk", json_count(change, "bulk"), "time",
                                  json_text(change, "time"));
            return EXIT_OK;
        }
    if (pages.code != EXIT_OK)
        return pages.code;
    report_error(session_options(session), "chapterctl members history KEEP",
                 "there is no merge of %s into %s to undo. A merge can be undone for 30 days, "
                 "and only while the history holds it.",
                 other, keep);
    return EXIT_FAILED;
}

static enum exit_code undo(struct session *session, const char *keep, const char *other)
{
    const struct options *options = session_options(session);
    json_auto_t *args = NULL;
    json_auto_t *reply = NULL;
    enum exit_code code;

    if ((code = find_merge(session, keep, other, &args)) != EXIT_OK ||
        (code = session_request(session, "bulk.undo", args, &reply)) != EXIT_OK)
        return code;
    if (options->form == OUTPUT_JSON)
        print_json(stdout, reply);
    else if (!options->quiet)
        print_line("undid the merge: %s is a separate member again", other);
    JSON_FOR_EACH (left, json_object_get(reply, "left"))
        report_warning(options, "not undone for %s: %s %s", json_text(left, "id"),
                       json_text(left, "field"), json_text(left, "reason"));
    return EXIT_OK;
}

COMMAND(members_merge, "members", "merge", "KEEP OTHER [--dry-run] [--undo]",
        "merge two records of the same person", WORDS(2, 2),
        "Merges the member with the id OTHER into the member with the id KEEP, and\n"
        "removes OTHER. KEEP wins where both have a value. However, the result has the\n"
        "earliest join date, the latest end date with the status that follows from it,\n"
        "the class of the current term, and any unsubscription. Erasing KEEP later\n"
        "erases both histories.\n"
        "\n"
        "  --dry-run  show both records and the result, but change nothing\n"
        "  --undo     separate the two records again, within 30 days\n",
        RULES({ "--dry-run", "dry_run", ARGUMENT_FLAG }, { "--undo", "undo", ARGUMENT_FLAG }));

static enum exit_code run_members_merge(struct session *session, struct arguments arguments)
{
    const struct options *options = session_options(session);
    const bool dry_run = json_object_get(arguments.args, "dry_run") != NULL;
    const bool undoes = json_object_get(arguments.args, "undo") != NULL;
    const char *keep = arguments.words[0];
    const char *other = arguments.words[1];

    if (!arguments_id(options, keep) || !arguments_id(options, other))
        return EXIT_USAGE;
    if (dry_run && undoes) {
        report_error(options, "chapterctl help members merge",
                     "use either --dry-run or --undo, but not both");
        return EXIT_USAGE;
    }
    return undoes ? undo(session, keep, other) : merge(session, keep, other, dry_run);
}
